import assert from 'node:assert/strict';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import { type TestContext, test } from 'node:test';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { dataRevision } from '../src/data-revision.ts';
import { findFiles, pathOfFound } from '../src/selection/find-files.ts';
import { findTexts } from '../src/selection/find-texts.ts';
import type { SelectionOptions } from '../src/selection/text-selection.ts';
import { readFiles } from './setting.ts';

/** A folder `home/notes` with these files. `a>b` is a link to `b`. */
function notesWith(t: TestContext, names: string, contents: Record<string, string | Buffer> = {}) {
  const folder = join(temporaryFolder(t), 'home', 'notes');
  for (const entry of [...names.split(' '), ...Object.keys(contents)]) {
    const [name = '', target] = entry.split('>');
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    if (target) symlinkSync(join(folder, target), join(folder, name));
    else writeFileSync(join(folder, name), contents[name] ?? name);
  }
  const nameOf = (path: string): string => relative(folder, path).replaceAll(sep, '/');
  function find(options: SelectionOptions = {}, paths = ['']) {
    const { files, left, warnings } = findTexts(
      paths.map((path) => join(folder, path)),
      options,
    );
    const visible = left.filter(({ reason }) => reason !== 'hidden');
    return {
      read: files.map(pathOfFound).map(nameOf).join(' '),
      left: Object.fromEntries(visible.map(({ path, reason }) => [nameOf(path), reason])),
      warnings: warnings.join('\n'),
    };
  }
  return { folder, find };
}

test('findTexts honors the ignore files inside a folder, and none above it', (t) => {
  const { find, folder } = notesWith(
    t,
    'a.md b.csv Diary/x.md c-draft.md private/pay.md private/deep/x.md sub/b.csv sub/own.md sub/old.md logseq/bak/x.md logseq/version-files/x.md whiteboards/x.edn',
    {
      '../.gitignore': 'a.md',
      '.gitignore': '\ufeffprivate/\r\n*.csv\r\n',
      'private/.gitignore': '!*',
      'sub/.gitignore': '!b.csv\n/own.md',
      'sub/.ignore': Buffer.from('\ufeffold.md\r\n', 'utf16le'),
      '.obsidian/app.json': JSON.stringify({ userIgnoreFilters: ['diary/', '/-draft\\.md$/'] }),
    },
  );
  const [git, obsidian, logseq] = [
    'ignored by .gitignore',
    "ignored by Obsidian's excluded files",
    "ignored as Logseq's backups or whiteboards",
  ];
  const left = {
    'b.csv': git,
    private: git,
    'sub/own.md': git,
    'sub/old.md': 'ignored by .ignore',
    Diary: obsidian,
    'c-draft.md': obsidian,
    'logseq/bak': logseq,
    'logseq/version-files': logseq,
    whiteboards: logseq,
  };
  assert.deepEqual(find(), { read: 'a.md sub/b.csv', left, warnings: '' });
  assert.deepEqual(find({ include: ['pay.md'] }), {
    read: 'a.md private/pay.md sub/b.csv',
    left,
    warnings: '',
  });
  assert.equal(find({}, ['**/*.md']).read, 'a.md');
  assert.equal(find({}, ['', 'b.csv', 'Diary']).read, 'Diary/x.md a.md b.csv sub/b.csv');
  assert.deepEqual(find({ isEvaluationSet: true, exclude: ['sub'] }).left, {
    sub: 'excluded by --exclude sub',
  });
  assert.equal(findFiles([folder]).files.filter((file) => pathOfFound(file).endsWith('.csv')).length, 2);
});

test('findTexts reads nothing below an ignore file that it cannot understand', (t) => {
  const { read, left } = notesWith(t, 'a.md vault/b.md', { 'vault/.obsidian/app.json': '{"userIgn' }).find();
  assert.equal(read, 'a.md');
  assert.match(left['vault/b.md'] ?? '', /app\.json cannot be read/);
});

test('findTexts lifts only the blanket rules of a .gitignore that ignores all data', (t) => {
  for (const [rules, names, read, isLifted] of [
    ['*', 'a.txt raw/b.txt', 'a.txt raw/b.txt', true],
    [
      '*\n!*/\n!.gitignore\n!README.md\nprivate/',
      'README.md raw/a.txt private/b.md',
      'README.md raw/a.txt',
      true,
    ],
    ['*.jsonl', 'a.jsonl', 'a.jsonl', true],
    ['*.txt', 'en/a.txt fr/b.txt', 'en/a.txt fr/b.txt', true],
    ['/raw', 'raw/a.txt raw.dvc', 'raw/a.txt raw.dvc', true],
    ['*.txt', 'a.md b.txt', 'a.md', false],
    ['*\n!public.md', 'diary.md', '', false],
    ['private/', 'README.md private/b.md', 'README.md', false],
  ] as const) {
    const found = notesWith(t, names, { '.gitignore': rules }).find();
    assert.deepEqual([found.read, /ignores all/.test(found.warnings)], [read, isLifted], rules);
  }
  assert.equal(notesWith(t, 'a.txt b.py', { '.gitignore': '*.txt' }).find({}, ['*.txt']).read, 'a.txt');
  assert.equal(notesWith(t, 'a.txt', { '.ignore': '*' }).find().read, '');
});

test('findTexts follows no link out of the folders or to a skipped file', (t) => {
  const { find } = notesWith(t, 'a.md ../far/b.md x.md y.md out>../far one>x.md two>y.md', {
    '.ignore': 'x.md',
  });
  const { read, left } = find({ exclude: ['y.md'] });
  assert.deepEqual(
    [read, left.out, left.one, left.two],
    [
      'a.md',
      'a link that leads out of the given folders',
      'ignored by .ignore',
      'excluded by --exclude y.md',
    ],
  );
  assert.equal(find({ exclude: ['a.md', 'y.md'] }).read, '');
  assert.equal(find({ include: ['out'] }).read, 'a.md y.md out/b.md');
  assert.equal(find({}, ['out']).read, 'out/b.md');
});

test('findTexts reads a Hugging Face snapshot, a Kubernetes volume and other folders of links', (t) => {
  for (const [names, read] of [
    ['../blobs/1 ../blobs/2 a.txt>../blobs/1 data/b.txt>../blobs/2', 'a.txt data/b.txt'],
    ['..2026/a.txt ..2026/d/b.txt ..data>..2026 a.txt>..data/a.txt d>..data/d', 'a.txt d/b.txt'],
    ['README.md nohup.out ../x/a.txt ../y/b.txt x>../x y>../y', 'README.md x/a.txt y/b.txt'],
  ] as const)
    assert.equal(notesWith(t, names).find().read, read);
});

test('findTexts skips what is not prose, unless it was given on purpose', (t) => {
  const others =
    'icon.svg plan.excalidraw.md logs/app.log logs/app.log.2.gz contacts.vcf yarn.lock package-lock.json app.min.js';
  const { find } = notesWith(t, `app.js change.log.md ${others}`);
  assert.equal(find().read, 'app.js change.log.md');
  assert.equal(find().left['icon.svg'], 'not prose (a drawing)');
  assert.equal(
    find({ include: ['*.vcf'] }, ['', '*.svg', 'yarn.lock']).read,
    'app.js change.log.md contacts.vcf icon.svg yarn.lock',
  );
  assert.equal(find({}, ['logs']).read, 'logs/app.log logs/app.log.2.gz');
});

test('findTexts understands a pattern however its path is written, and warns of one that matches nothing', (t) => {
  const file = 'hr/pay/e\u0301[1].txt';
  const { find, folder } = notesWith(t, `a.md ${file}`);
  const path = join(folder, file);
  for (const pattern of [
    'hr',
    'PAY/',
    'hr/**',
    'home/notes/hr',
    '*.{txt,eml}',
    'é[1].txt',
    path,
    `./${relative('.', path)}`,
  ]) {
    const { read, warnings } = find({ exclude: [pattern], include: ['*'] });
    assert.deepEqual([read, warnings], ['a.md', ''], pattern);
  }
  assert.equal(find({ exclude: ['pay'] }, [file]).read, '');
  const { read, warnings } = find({ exclude: ['hr', 'none', 'home'], include: ['n*'] });
  assert.equal(read, `a.md ${file}`);
  assert.match(
    warnings,
    /^the pattern home matches no file.*--exclude home.*\nthe pattern n\* matches no file.*--include/,
  );
});

test('readTexts leaves out an excluded channel of a Slack export, or all of it', async (t) => {
  const day = (text: string): string =>
    JSON.stringify(
      ['What is new?', text].map((text, at) => ({
        type: 'message',
        user: `U${at}`,
        ts: `170000000${at}.0`,
        text,
      })),
    );
  const files = {
    'users.json': '[]',
    'channels.json': '[]',
    'hr/2023-11-14.json': day('The salaries will rise.'),
    'shop/2023-11-14.json': day('The kiln is repaired.'),
  };
  const { texts } = await readFiles(t, files, { exclude: ['hr'], speaker: 'U1' });
  assert.deepEqual(texts.join().match(/salaries|kiln/g), ['kiln']);
  const { find, folder } = notesWith(t, '../a.md', files);
  assert.equal(find({}, ['..']).read, '../a.md ');
  assert.equal(find({ exclude: [folder] }, ['..']).read, '../a.md');
});

test('dataRevision of text changes with each ignore file', async (t) => {
  const names = ['.gitignore', 'sub/.ignore', '.obsidian/app.json'];
  for (const pattern of ['', '**/*.md']) {
    const { folder } = notesWith(t, `sub/a.md ${names.join(' ')}`);
    const revision = (): Promise<string> => dataRevision([join(folder, pattern)], { text: {} });
    for (const name of names) {
      const before = await revision();
      writeFileSync(join(folder, name), '');
      assert.notEqual(await revision(), before, name);
    }
  }
});
