import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { test } from 'node:test';
import { createProgram } from '../packages/cli/src/program.ts';
import { placeholderOf, typedPath } from '../packages/cli/src/typed-paths.ts';
import { privacyLedger } from '../packages/peer/src/privacy/ledger-folder.ts';

const home = homedir();
/** This command loads all others. */
const wholeProgram = () => createProgram(['completion']);

/** All that accepts `~/x` and is no path. For a path, use a placeholder of `typed-paths.ts`. */
const texts = `--about<text> --answer-field<name> --confirm-scale<column>
  --duration<column> --field<name> --founder<peer> --from<link> --id<column>
  --keep<peer> --key<text> --label<column> --link<link> --name<text> --nickname<name> --note<text> --once<text>
  --part<name> --peer<id> --prompt-field<name> --prompt<text> --rendezvous-node<host> --rendezvous-serve<host>
  --reviewed<text> --seed<text> --speaker<name> --system<text> --targets<input> --to<peer>
  --tokens<input> --without<peer> <hash> <link> <peer> <statement>`.split(/\s+/);

const inputsOf = (command) => [
  ...command.options,
  ...command.registeredArguments,
  ...command.commands.flatMap(inputsOf),
];

test('every option and argument expands ~, refuses it, or is listed as text', async () => {
  const unexpanded = inputsOf(await wholeProgram())
    .filter(placeholderOf)
    .filter(({ parseArg = String }) => {
      try {
        return JSON.stringify(parseArg('~/x')).includes('"~/x');
      } catch {
        return false;
      }
    })
    .map((input) => `${input.long ?? ''}<${placeholderOf(input).split(' ')[0]}>`);
  assert.deepEqual([...new Set(unexpanded)].sort(), texts);
});

test('paths are expanded after =, in lists, and before a limit', async () => {
  const program = await wholeProgram();
  const find = (parent, name) => parent.commands.find((each) => each.name() === name);
  const [train, show] = [find(program, 'train'), find(find(program, 'data'), 'show')];
  train.parseOptions(['--store=~/s', '-d~/a', '--data', '~', '--evaluation', '~/e:40%']);
  const { store, data, evaluation } = train.opts();
  assert.deepEqual(
    [store, data, evaluation],
    [`${home}/s`, [`${home}/a`, home], [{ path: `${home}/e`, limit: '40%' }]],
  );
  show.action(() => {}).parse(['~/a', '~$b', 'c/~'], { from: 'user' });
  assert.deepEqual(show.processedArgs, [[`${home}/a`, '~$b', 'c/~']]);
});

test('typedPath reads backslashes and stray quotes only on Windows', () => {
  assert.equal(typedPath('~\\my notes"', 'win32'), `${home}\\my notes`);
  assert.equal(typedPath('~\\my notes"', 'linux'), '~\\my notes"');
  assert.equal(typedPath('{"peers": 3}', 'win32'), '{"peers": 3}');
  assert.throws(() => typedPath('.\\my notes" --privacy epsilon=8', 'win32'), /Remove the backslash/);
});

test('a data directory or privacy ledger in a folder named ~ stays in use', () => {
  const [before, folder] = [process.cwd(), mkdtempSync(join(tmpdir(), 'murmuration-tilde-'))];
  const ledgerAt = (path) => privacyLedger({ env: { MURMUR_PRIVACY_LEDGER: path }, platform: 'linux' });
  const warnings = [];
  process.chdir(folder);
  try {
    mkdirSync('~/old', { recursive: true });
    const paths = ['~/old', '~/new'].map((path) => typedPath(path, 'linux', (text) => warnings.push(text)));
    assert.deepEqual(paths, ['~/old', `${home}/new`]);
    assert.equal(warnings.length, 1);
    assert.deepEqual(['~/old', '~/new'].map(ledgerAt), [resolve('~/old'), join(home, 'new')]);
  } finally {
    process.chdir(before);
    rmSync(folder, { recursive: true });
  }
});
