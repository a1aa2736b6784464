import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { murmur } from './murmur-process.ts';

/** The command's entry in a folder of its own, with this as `dist/entry.js`. */
function entryWith(context: TestContext, main?: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-cli-'));
  context.after(() => rmSync(folder, { recursive: true, force: true }));
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  mkdirSync(join(folder, 'bin'));
  mkdirSync(join(folder, 'dist'));
  const entry = join(folder, 'bin', 'murmur.js');
  cpSync(join(import.meta.dirname, '../bin/murmur.js'), entry);
  if (main !== undefined) writeFileSync(join(folder, 'dist', 'entry.js'), main);
  return entry;
}

const run = (...args: string[]) => spawnSync(process.execPath, args, { encoding: 'utf8', timeout: 120_000 });

/** Makes the running Node say that it is another version, before the entry is loaded. */
const asNode = (version: string): string =>
  `--import=data:text/javascript,${encodeURIComponent(
    `Object.defineProperty(process, 'versions', { value: { ...process.versions, node: '${version}' } })`,
  )}`;

const printing = `export const main = async (argv) => { console.log(JSON.stringify(argv)); return argv.length; };`;

test('murmur refuses an old Node before it loads anything, and says what to do', (context) => {
  const entry = entryWith(context, 'this is no JavaScript');
  for (const version of ['18.20.0', '22.13.0', '25.9.0']) {
    const { status, stderr } = run(asNode(version), entry);
    assert.equal(status, 1);
    assert.ok(stderr.includes('needs Node 26 or newer') && stderr.includes(version), stderr);
    assert.match(stderr, /Install it from \S+\n$/);
    assert.doesNotMatch(stderr, /SyntaxError/);
  }
});

test('murmur hands its arguments to main and exits with what main says', (context) => {
  const entry = entryWith(context, printing);
  for (const version of ['26.0.0', '30.1.0']) {
    const { status, stdout, stderr } = run(asNode(version), entry, 'log', '--json');
    assert.deepEqual([status, stdout, stderr], [2, '["log","--json"]\n', '']);
  }
});

test('murmur ends after main even if something still holds the process', (context) => {
  const entry = entryWith(context, `setInterval(() => {}, 1_000); export const main = async () => 3;`);
  assert.equal(run(entry).status, 3);
});

test('murmur says so when it is not built, and shows any other error as it is', (context) => {
  const missing = run(entryWith(context));
  assert.equal(missing.status, 1);
  assert.match(missing.stderr, /npm run build/);
  const broken = run(entryWith(context, `import 'no-such-package';`));
  assert.equal(broken.status, 1);
  assert.match(broken.stderr, /no-such-package/);
  assert.doesNotMatch(broken.stderr, /npm run build/);
});

test('murmur under an older Node starts its own', (context) => {
  const entry = entryWith(context, 'export const main = async () => (process.channel ? 4 : 3);');
  const bin = join(entry, `../../node_modules/node-${process.platform}-${process.arch}/bin`);
  mkdirSync(bin, { recursive: true });
  symlinkSync(process.execPath, join(bin, 'node'));
  assert.equal(run(asNode('26.0.0'), entry).status, 3);
  assert.equal(run(asNode('24.21.0'), entry).status, 4);
});

test("murmur prints the same help with the system's Node", () => {
  const PATH = process.env.PATH?.split(delimiter)
    .filter((folder) => !folder.includes('node_modules'))
    .join(delimiter);
  const { stdout, stderr } = spawnSync('node', [murmur, '--help'], {
    encoding: 'utf8',
    env: { ...process.env, PATH },
  });
  assert.deepEqual([stdout, stderr], [run(murmur, '--help').stdout, '']);
});
