import assert from 'node:assert/strict';
import { existsSync, globSync, readFileSync } from 'node:fs';
import { basename, join, posix } from 'node:path';
import { describe, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { createProgram } from '../packages/cli/src/program.ts';
import { commandsIn } from './installed/user.ts';

const root = fileURLToPath(new URL('..', import.meta.url));
const read = (path: string) => readFileSync(join(root, path), 'utf8');
const pages = globSync(['*.md', '{docs,packages,scripts,test}/**/*.md'], {
  cwd: root,
  exclude: (path) => ['node_modules', 'dist'].includes(basename(path)) || basename(path).startsWith('.'),
}).map((path) => path.replaceAll('\\', '/'));

const withoutCode = (page: string) => read(page).replaceAll(/^ *```.*?^ *```$/gms, '');

const linksOf = (page: string) =>
  [
    ...withoutCode(page)
      .replaceAll(/`[^`\n]*`/g, '')
      .matchAll(/\]\((?!https?:)([^)#]*)(?:#([^)]+))?\)/g),
  ].map(([, path, anchor]) => ({ target: path ? posix.join(posix.dirname(page), path) : page, anchor }));

/** As GitHub names them. */
const anchorsOf = (page: string) =>
  [...withoutCode(page).matchAll(/^#+ (.*)/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  );

/** The words that follow `murmur` in a page's code. Options in quotes are those of other programs. */
const commandLinesOf = (page: string) =>
  [
    ...read(page)
      .replaceAll('\\\n', ' ')
      .replaceAll(/"\$\((murmur [^)]*)\)"(.*)/g, '$2\n$1')
      .matchAll(/(?:npm run murmur -- +|`murmur |^murmur )([a-z][^\n`#]*)/gm),
  ].map(([, line = '']) => line.replaceAll(/'[^']*'?/g, '').split(/\s+/));

describe('the documentation', () => {
  test('links only to files and headings that exist', () => {
    const broken = pages.flatMap((page) =>
      linksOf(page)
        .filter(
          ({ target, anchor }) =>
            !existsSync(join(root, target)) || (anchor && !anchorsOf(target).includes(anchor)),
        )
        .map(({ target, anchor = '' }) => `${page}: ${target}#${anchor}`),
    );
    assert.deepEqual(broken, []);
  });

  test('names only commands and options that exist', async () => {
    const program = await createProgram();
    const unknown = pages.flatMap((page) =>
      commandLinesOf(page).flatMap(([name, ...words]) => {
        if (name === 'help') return [];
        const group = program.commands.find((each) => each.name() === name);
        const command = group?.commands.find((each) => each.name() === words[0]) ?? group;
        if (!command) return [`${page}: murmur ${name}`];
        const flags = ['--help', ...command.options.map(({ long }) => long)];
        return words
          .filter((word) => word.startsWith('--') && !flags.includes(word))
          .map((word) => `${page}: murmur ${name} ${word}`);
      }),
    );
    assert.deepEqual(unknown, []);
  });

  test('names only npm scripts that exist', () => {
    const { scripts } = JSON.parse(read('package.json'));
    for (const page of pages)
      for (const [, script = ''] of read(page).matchAll(/npm run (?:-s )?([a-z][a-z:-]*)/g))
        assert.ok(script in scripts, `package.json has no script ${script} (${page})`);
  });

  test('has every page of the manual within two clicks of the README', () => {
    const next = (from: string[]) =>
      from
        .filter((page) => pages.includes(page))
        .flatMap((page) => linksOf(page).map(({ target }) => target));
    const first = next(['README.md']);
    const reached = new Set([...first, ...next(first)]);
    const manual = pages.filter((page) => page.startsWith('docs/'));
    assert.ok(manual.includes('docs/guides/networking-nat.md'));
    assert.deepEqual(
      manual.filter((page) => !reached.has(page)),
      [],
    );
  });

  // The tutorials' own test has no terminal, so there a peer exits without the option.
  test('waits in a tutorial only for peers that also exit in a terminal', () => {
    const awaited = pages
      .filter((page) => page.startsWith('docs/tutorials/'))
      .flatMap((page) => read(page).match(/^```sh$.*?^```$/gms) ?? [])
      .flatMap(
        (block) => block.replaceAll('\\\n', ' ').match(/murmur (train|join|start|part found) .*/g) ?? [],
      );
    assert.ok(awaited.length > 0);
    for (const command of awaited) assert.match(command, / --until-end\b/);
  });

  test('begins the changelog with this version, which ends in -dev until it is released', () => {
    const [, version, date] = /^## (\S+) \((.*)\)$/m.exec(read('CHANGELOG.md')) ?? [];
    assert.equal(
      JSON.parse(read('package.json')).version,
      date === 'unreleased' ? `${version}-dev` : version,
    );
  });

  test('has the tested install command, the demo and the tests in the README', () => {
    const text = read('README.md');
    assert.ok(text.includes(`\n${commandsIn('docs/install.md', 'Install')[0]}\n`));
    assert.match(text, /npm install && npm run demo/);
    assert.match(text, /npm install && npm test/);
  });
});
