import assert from 'node:assert/strict';
import { linkSync, mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { test } from 'node:test';
import { dataSettings } from '@murmuration/base';
import { fc } from '../../../test/properties.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { countReasons } from '../src/reasons.ts';
import { FilePattern } from '../src/selection/file-pattern.ts';
import { pathOfFound } from '../src/selection/find-files.ts';
import { findTexts } from '../src/selection/find-texts.ts';
import { PatternList } from '../src/selection/pattern-list.ts';

const pieces = [...'\\ \n\r\t!#[]{},*?^$(|+-aBßς😀', '[z-a]', '{a,b}', '**', '[[:alpha:]]', 'e\u0301'];
const listOf = <Item>(items: readonly Item[]): fc.Arbitrary<Item[]> =>
  fc.array(fc.constantFrom(...items), { minLength: 1, maxLength: 6 });
const readIn = (folder: string, ...exclude: string[]): string[] =>
  findTexts([folder], { exclude: dataSettings.exclude.parse(exclude) }).files.map(pathOfFound);

test('findTexts leaves out a reported path, whatever its name', {
  skip: process.platform !== 'linux',
}, async (t) => {
  const scratch = temporaryFolder(t);
  const name = listOf([...pieces.map((piece) => Buffer.from(piece)), Buffer.of(0xff), Buffer.of(0xc3)]);
  await fc.assert(
    fc.property(name, name, fc.boolean(), (folderName, fileName, isLinked) => {
      const root = mkdtempSync(join(scratch, 'notes'));
      const folder = Buffer.concat([Buffer.from(`${root}/`), ...folderName]);
      if (isLinked) symlinkSync(mkdtempSync(join(scratch, 'far')), folder);
      else mkdirSync(folder);
      writeFileSync(Buffer.concat([folder, Buffer.from('/'), ...fileName]), 'Text');
      const [path = assert.fail('not found')] = readIn(root);
      assert.deepEqual([readIn(root, path), readIn(root, dirname(path))], [[], []]);
      assert.deepEqual(readIn(root, `${path}0`), [path]);
    }),
    { numRuns: 200 },
  );
});

test('findTexts does not read an excluded path by its other name', (t) => {
  for (const link of [linkSync, symlinkSync]) {
    const [folder, far] = [temporaryFolder(t), join(temporaryFolder(t), 'far.md')];
    writeFileSync(far, 'Text');
    for (const name of ['a.md', 'b.md']) link(far, join(folder, name));
    assert.deepEqual(readIn(folder), [join(folder, 'a.md')]);
    assert.deepEqual(readIn(folder, join(folder, 'a.md')), []);
  }
});

test('PatternList finds every absolute glob that matches', async () => {
  const pathOf = (items: readonly string[]): fc.Arbitrary<string> =>
    listOf(items).map((parts) => resolve(`/n/${parts.join('')}`));
  const globs = pathOf([...'aB/*?[]!\\ ', '/**/', '[a-c]', '[!]]', '[[:alpha:]]', '{a,b/}']);
  await fc.assert(
    fc.property(
      fc.array(globs, { minLength: 30 }),
      pathOf([...'aAb/] ']),
      fc.boolean(),
      (all, path, isFolder) => {
        const list = new PatternList('exclude', [...all, ...all]);
        list.match(path, isFolder, () => path);
        for (const each of list.all)
          assert.ok(each.hasMatched || !each.matches(path, isFolder, path), each.words);
      },
    ),
    { numRuns: 150 },
  );
});

test('PatternList tries at most two globs a file, however many paths are excluded', (t) => {
  const { mock } = t.mock.method(FilePattern.prototype, 'matches');
  for (const name of [
    'a/#.md',
    'Notes [2024]/#/index.md',
    '[#] talk.md',
    'Why?/{a,b} #.md',
    '*new*/# [x].md',
  ]) {
    const paths = Array.from({ length: 1_000 }, (_, at) => resolve('/n', name.replace('#', `n${at}`)));
    const excluded = paths.filter((_, at) => at % 5 === 0);
    const list = new PatternList('exclude', excluded);
    mock.resetCalls();
    assert.deepEqual(
      paths.filter((path) => list.match(path, false, () => path)),
      excluded,
    );
    assert.ok(mock.callCount() <= 2 * paths.length, name);
  }
});

test('findTexts and countReasons sum up many excluded paths', (t) => {
  const folder = temporaryFolder(t);
  const exclude = Array.from({ length: 50 }, (_, at) => join(folder, `${at}.md`));
  for (const path of exclude.slice(30)) writeFileSync(path, 'Text');
  const { left, warnings } = findTexts([folder], { exclude });
  assert.deepEqual(countReasons(left), ['20 × excluded by --exclude PATH']);
  assert.deepEqual(warnings.slice(10), ['In all, 30 patterns match no file.']);
});
