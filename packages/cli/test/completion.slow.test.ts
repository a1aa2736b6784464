import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { bashScript } from '../src/completion/bash.ts';
import { commandTree, everyCommand } from '../src/completion/command-tree.ts';
import { fishScript } from '../src/completion/fish.ts';
import { zshScript } from '../src/completion/zsh.ts';
import { createProgram } from '../src/program.ts';

const tree = commandTree(await createProgram());
const lacks = (shell: string): string | false =>
  spawnSync(shell, ['--version']).error ? `${shell} is not installed` : false;

/** Lines of murmur as they are typed, and what must be offered for the last word, or `none`. */
const typed: readonly (readonly [words: readonly string[], offered: readonly string[] | 'none'])[] = [
  [['st'], ['start', 'status']],
  [
    ['model', ''],
    ['show', 'check', 'help'],
  ],
  [
    ['completion', ''],
    ['bash', 'zsh', 'fish'],
  ],
  [['start', '--de'], ['--device']],
  [['start', '--device', 'cu'], ['cuda']],
  [['start', '--store', 'demo', '--obs'], ['--observer']],
  [['model', 'check', '--thor'], ['--thorough']],
  [['start', '--threads', ''], 'none'],
];

describe('completion', () => {
  let folder = '';
  const fileOf = (name: string, text: string): string => {
    const path = join(folder, name);
    writeFileSync(path, text);
    return path;
  };
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'murmuration-completion-'));
  });
  after(() => rmSync(folder, { recursive: true, force: true }));

  test('knows every command and option that help shows', () => {
    const scripts = [bashScript, zshScript, fishScript].map((script) => script(tree));
    for (const { path, options } of everyCommand(tree))
      for (const word of [...path, ...options.flatMap(({ names }) => names)])
        for (const script of scripts) assert.ok(script.includes(word.replace(/^--?/, '')), word);
    assert.ok(everyCommand(tree).length > 25);
  });

  test('bash completes what is typed', { skip: lacks('bash') }, () => {
    const script = fileOf('completion.bash', bashScript(tree));
    for (const [words, offered] of typed) {
      const line = ['murmur', ...words];
      const ask = `source "$0"; COMP_WORDS=("$@"); COMP_CWORD=${line.length - 1}; _murmur; echo "\${COMPREPLY[@]}"`;
      const { stdout, stderr } = spawnSync('bash', ['-c', ask, script, ...line], { encoding: 'utf8' });
      const found = stdout.split(/\s+/).filter(Boolean).toSorted();
      assert.deepEqual([found, stderr], [offered === 'none' ? [] : offered.toSorted(), ''], line.join(' '));
    }
  });

  test('fish completes what is typed, and folders and files', { skip: lacks('fish') }, () => {
    const script = fileOf('completion.fish', fishScript(tree));
    const offeredFor = (line: string): string[] => {
      const ask = ['--no-config', '-c', 'source $argv[1]; complete -C $argv[2]', script, line];
      const { stdout } = spawnSync('fish', ask, { encoding: 'utf8', cwd: folder });
      return stdout
        .split('\n')
        .filter(Boolean)
        .map((entry) => entry.split('\t')[0] as string)
        .toSorted();
    };
    for (const [words, offered] of typed)
      assert.deepEqual(
        offeredFor(['murmur', ...words].join(' ')),
        offered === 'none' ? [] : offered.toSorted(),
      );
    assert.ok(offeredFor('murmur start --data comp').includes('completion.fish'));
    assert.deepEqual(offeredFor('murmur start --store comp'), []);
  });

  test('zsh can read its script', { skip: lacks('zsh') }, () => {
    const script = fileOf('completion.zsh', zshScript(tree));
    const { status, stderr } = spawnSync('zsh', ['-f', '-n', script], { encoding: 'utf8' });
    assert.deepEqual([status, stderr], [0, '']);
  });
});
