import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';

const root = new URL('../../../', import.meta.url);
const read = (path: string): string => readFileSync(new URL(path, root), 'utf8');
const sources = (folder: string): string[] =>
  readdirSync(new URL(folder, root), { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts'))
    .map((file) => read(`${folder}${file}`));

const namesIn = (text: string, pattern: RegExp): Set<string> =>
  new Set([...text.matchAll(pattern)].map(([, name]) => name as string));

const specification = '../../docs/protocol/';
const pages = readdirSync(new URL(specification, root))
  .map((file) => read(`${specification}${file}`))
  .join('\n');
const definitions = [...pages.matchAll(/(?:^\| |\*\*)(R\d+)(?: +\||\.)/gm)].map(([, name]) => name);
const defined = new Set(definitions);

test('every rule is defined once', () => {
  assert.ok(definitions.length >= 150, `${definitions.length} rules defined`);
  assert.deepEqual(
    definitions.filter((name, index) => definitions.indexOf(name) < index),
    [],
  );
});

test('every rule that the code cites is in the pages', () => {
  const code = readdirSync(new URL('../', root), { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .flatMap(({ name }) => sources(`../${name}/src/`));
  const cited = namesIn([...code, ...sources('test/')].join('\n'), /\b(R\d+)\b/g);
  assert.ok(cited.size >= 50, `${cited.size} rules cited`);
  assert.deepEqual(
    [...cited].filter((name) => !defined.has(name)),
    [],
  );
});

/** R4 is how the others count. `checkCertificate` also tells R54 and R55, under the number of R53. */
const toldOtherwise = ['R4', 'R54', 'R55'];

test('every verdict names the rule of docs/protocol that decided it', () => {
  const tables = namesIn(pages, /^\| (R\d{1,2}) +\|.*\| (?:ignore|reject) *\|$/gm);
  const judged = namesIn(sources('src/machine/receiving/').join('\n'), /'(R\d+)'/g);
  assert.deepEqual(
    [...tables].filter((name) => !judged.has(name)),
    toldOtherwise,
  );
});
