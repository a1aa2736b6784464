import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { generatedIn } from '../../scripts/bench/pages.ts';
import { readResults, startRecording } from '../../scripts/bench/record.ts';
import { sourceOf } from '../../scripts/bench/source.ts';

const [product, folder] = ['packages/a/src/a.ts', 'scripts/bench/a'];
const lockOf = (version: string): string => `{ "name": "murmuration-peer", "version": "${version}" }`;

function repository(t: TestContext) {
  const scratch = mkdtempSync(join(tmpdir(), 'murmuration-record-'));
  t.after(() => rmSync(scratch, { recursive: true, force: true }));
  const root = join(scratch, 'checkout');
  const git = (...words: string[]): string =>
    execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=test@example.org', ...words], {
      cwd: root,
      encoding: 'utf8',
    }).trim();
  function write(file: string, text = 'changed'): string {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), text);
    return join(root, file);
  }
  function commit(): void {
    git('add', '.');
    git('commit', '-qm', 'test');
  }
  for (const file of ['package.json', 'package-lock.json']) write(file, lockOf('1.0.0'));
  write(product, '');
  write(`${folder}/index.ts`, "import '../b/used.ts';");
  write('scripts/bench/b/used.ts', "run('rival.py');");
  git('init', '-q');
  commit();
  return { root, git, write, commit };
}

test('sourceOf changes with the product and what the benchmark uses, and with nothing else', (t) => {
  const { root, write } = repository(t);
  const code = [product, 'packages/a/python/a.py', `${folder}/pages.json`, 'scripts/bench/b/rival.py'];
  const own = ['README.md', 'table.ts', 'results.json', 'results.svg', 'curves/a.svg'].map(
    (file) => `${folder}/${file}`,
  );
  const others = ['docs/a.md', 'packages/page/browser/a.ts', 'scripts/bench/b/index.ts', 'package-lock.json'];
  for (const file of [...code, ...own, ...others]) {
    const before = sourceOf('a', root);
    write(file, file.endsWith('.ts') ? 'export const a = 2;' : lockOf('2.0.0'));
    assert.equal(sourceOf('a', root) !== before, code.includes(file), file);
  }
  const before = sourceOf('a', root);
  write(product, '/** A comment, a type and another layout. */\nexport const a: number =\n  2;');
  assert.equal(sourceOf('a', root), before);
});

test('startRecording refuses figures that are not those of a commit', (t) => {
  const { root, write } = repository(t);
  assert.throws(() => startRecording('a', ['--quick'], root), /Omit --quick/);
  assert.throws(() => startRecording('a', ['--murmur=other'], root), /Omit --murmur/);
  write('docs/a.md');
  const running = startRecording('a', [], root);
  for (const change of [() => write(product), () => rmSync(join(root, product))]) {
    change();
    assert.throws(() => startRecording('a', [], root), /a\.ts has uncommitted/);
    assert.throws(() => running.finish({}), /changed while it ran/);
  }
});

test('a recording resumes in a clone, but not with other options, data or source', async (t) => {
  const { root, git, write, commit } = repository(t);
  const [data, moved] = [write('../data/a.csv'), write('../moved/a.csv')].map(dirname) as [string, string];
  let measured = 0;
  const measure = async (): Promise<number> => ++measured;
  await startRecording('a', [data, '--jobs', 'one'], root, 'first').once('one', measure);
  commit();
  const clone = join(root, '../clone');
  git('clone', '-q', '.', clone);
  const resumed = startRecording('a', [moved, '--python', process.execPath], clone, 'second');
  assert.equal(resumed.isFinished, false);
  assert.deepEqual([await resumed.once('one', measure), await resumed.once('two', measure)], [1, 2]);
  assert.equal(resumed.shareProcessor('one', 'two'), false);
  resumed.finish({ model: moved });
  const file = join(clone, folder, 'results.json');
  assert.partialDeepStrictEqual(readResults(file), {
    commit: git('rev-parse', 'HEAD'),
    version: '1.0.0',
    processor: 'first and second',
  });
  assert.doesNotMatch(readFileSync(file, 'utf8'), /[/\\]/);
  assert.equal(existsSync(join(clone, folder, 'unfinished.json')), false);
  assert.equal(startRecording('a', [data], clone).isFinished, true);

  assert.equal(await startRecording('a', [data, '--tuning'], clone).once('one', measure), 3);
  write('../moved/a.csv', 'other rows');
  assert.equal(await startRecording('a', [moved], clone).once('one', measure), 4);
  write(product);
  commit();
  assert.equal(await startRecording('a', [data], root).once('one', measure), 5);
});

test('a side that is left out is carried over with its commit, until it is measured again', async (t) => {
  const { root, git, write, commit } = repository(t);
  const page = write(`${folder}/README.md`, '<!-- results -->\n<!-- end of results -->');
  write('package.json', '{ "type": "module" }');
  write(`${folder}/table.ts`, 'export const table = () => "";');
  const [first, firstCommit] = [startRecording('a', [], root), git('rev-parse', '--short=8', 'HEAD')];
  await first.once('rival', async () => 1);
  first.finish({});
  for (const text of ['second', 'third']) {
    write(product, text);
    commit();
    assert.equal(startRecording('a', ['--tuning'], root).carriedOver('rival'), undefined);
    const later = startRecording('a', [], root);
    assert.deepEqual([later.carriedOver('rival'), later.carriedOver('other')], [1, undefined]);
    later.finish({});
    assert.match((await generatedIn(dirname(page)))[page], new RegExp(`commit \`${firstCommit}\`: rival\\.`));
  }
  const again = startRecording('a', [], root);
  assert.equal(await again.once('rival', async () => 2), 2);
  again.finish({});
  assert.doesNotMatch((await generatedIn(dirname(page)))[page], /Carried over/);
});

test('a fix between two sides does not discard the first', async (t) => {
  const { root, git, write, commit } = repository(t);
  const old = startRecording('a', [], root);
  await old.once('first', async () => 1);
  old.finish({});
  write(product, 'faster');
  commit();
  const measuredAt = git('rev-parse', 'HEAD');
  await startRecording('a', [], root).once('first', async () => 2);
  write(product, 'reworded');
  commit();
  const resumed = startRecording('a', ['--skip', 'first'], root);
  assert.equal(resumed.carriedOver('first'), 2);
  resumed.finish({});
  assert.equal(readResults(join(root, folder, 'results.json'))?.sides.first?.commit, measuredAt);
});

test('generatedIn replaces the marked part of a page, once there is a result', async (t) => {
  const { root, git, write } = repository(t);
  const around = (text: string): string => `a\n<!-- results -->\n\n${text}\n\n<!-- end of results -->\nb`;
  const page = write(`${folder}/README.md`, around('old'));
  write('package.json', '{ "type": "module" }');
  write(`${folder}/table.ts`, 'export const table = ({ score }) => score;');
  assert.deepEqual(await generatedIn(dirname(page)), {});
  startRecording('a', [], root, 'Z80').finish({ score: 7 });
  const caption = `[Measured](results.json) at commit \`${git('rev-parse', '--short=8', 'HEAD')}\` on Z80.`;
  assert.deepEqual(await generatedIn(dirname(page)), { [page]: around(`${caption}\n\n7`) });
});
