import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { languageOf } from '../../src/translations/language-names.ts';
import { jsonLinesOf, readFiles } from '../setting.ts';
import {
  alignedOf,
  bothWays,
  csvOf,
  exampleOf,
  foldersOf,
  licensed,
  pairs,
  pairsOf,
  sheetOf,
  tmxOf,
  workbookOf,
} from './samples.ts';

const units = { field: 'document', isOptional: true };
const expected = bothWays(pairs).sort();
const sorted = ({ texts }: { readonly texts: readonly string[] }): string[] => texts.toSorted();

test('every kind of file gives both directions of each pair, with and without privacy units', async (t) => {
  for (const files of foldersOf(pairs))
    for (const options of [{}, { units }]) {
      const read = await readFiles(t, files, options);
      const name = JSON.stringify([Object.keys(files), options, read.reasons]);
      assert.deepEqual(sorted(read), expected, name);
      assert.deepEqual([read.reasons, read.report.warnings], [[], undefined], name);
      assert.deepEqual(read.report.translations?.[0]?.languages.toSorted(), ['English', 'German'], name);
    }
});

test('the encoding, line ends and compression of a file change nothing', async (t) => {
  const savings = [
    (text: string) => `\ufeff${text.replaceAll('\n', '\r\n')}`,
    (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le'),
    (text: string) => gzipSync(`${text}\n\n`),
  ];
  for (const files of foldersOf(pairs))
    for (const save of savings) {
      const saved = Object.entries(files).map(([name, each]) => [
        name,
        typeof each === 'string' ? save(each) : each,
      ]);
      assert.deepEqual(
        sorted(await readFiles(t, Object.fromEntries(saved))),
        expected,
        Object.keys(files).join(),
      );
    }
});

test('languageOf knows codes and names', () => {
  const names = [
    'pt-BR',
    'zho_Hant',
    'de_DE',
    'ger',
    'Español',
    'ANGLAIS',
    '中文',
    'de_name',
    'de_id',
    'src',
  ];
  assert.deepEqual(
    names.map((name) => languageOf(name)?.name),
    [
      'Brazilian Portuguese',
      'Traditional Chinese',
      'German',
      'German',
      'Spanish',
      'English',
      'Chinese',
      undefined,
      undefined,
      undefined,
    ],
  );
});

test('a column that may be a code by accident is a language only if it has sentences', async (t) => {
  const tableOf = (...header: string[]) => ({ 'a.csv': csvOf([header, ...pairs]) });
  assert.deepEqual(sorted(await readFiles(t, tableOf('en', 'id'))), bothWays(pairs, 'Indonesian').sort());
  assert.deepEqual(
    sorted(await readFiles(t, tableOf('English', 'Cebuano'))),
    bothWays(pairs, 'Cebuano').sort(),
  );
  assert.match((await readFiles(t, tableOf('no', 'to'))).reasons.join(), /^numbers and short values/);
  const keyed = csvOf([['id', 'en', 'de'], ...pairs.map((pair, at) => ['key'.repeat(at + 1), ...pair])]);
  assert.deepEqual(sorted(await readFiles(t, { 'a.csv': keyed })), expected);
  const grades = csvOf([['text', 'english', 'german'], ...pairs.map(([en]) => [en, 'A', 'B'])]);
  assert.deepEqual(
    (await readFiles(t, { 'a.csv': grades })).texts,
    pairs.map(([en]) => en),
  );
  const chats = jsonLinesOf(
    pairs.map(([en, de]) => ({ prompt: 'Hello there', response: 'Good day', en, de })),
  );
  assert.match((await readFiles(t, { 'a.jsonl': chats })).texts.join(), /^user: Hello there/);
});

test('an ambiguous file is skipped with a question, which `languages` answers', async (t) => {
  const cases: readonly (readonly [Record<string, string>, string, string])[] = [
    [{ 'a.csv': csvOf([['source', 'target'], ...pairs]) }, 'source', 'target'],
    [{ 'a.csv': csvOf([['text', 'translation'], ...pairs]) }, 'text', 'translation'],
    [{ 'a.csv': csvOf([['English', 'Kichwa'], ...pairs]) }, 'English', 'Kichwa'],
    [{ 'a.jsonl': jsonLinesOf(pairs.map(([en, quy]) => ({ translation: { en, quy } }))) }, 'en', 'quy'],
    [{ 'a.tmx': tmxOf(pairs, 'quy') }, 'en-us', 'quy'],
    [{ 'pairs.txt': licensed(pairs) }, '1', '2'],
    [{ 'eng-deu.txt': pairs.map((pair) => `${pair.join('\t')}\n`).join('') }, '1', '2'],
    [{ 'en-de.csv': csvOf(pairs) }, '1', '2'],
    [alignedOf(pairs, 'en', 'quy'), 'en', 'quy'],
    [alignedOf(pairs, 'src', 'tgt'), 'src', 'tgt'],
  ];
  for (const [files, one, other] of cases)
    for (const options of [{}, { units }]) {
      const asked = await readFiles(t, files, options);
      assert.deepEqual(asked.texts, [], one);
      assert.match(
        String(asked.reasons[0]),
        new RegExp(`\\. Hint: Name the languages with \`--languages ${one}=\\w+,${other}=NAME\``),
      );
      const answered = await readFiles(t, files, {
        ...options,
        languages: { [one]: 'en', [other]: 'Kichwa' },
      });
      assert.deepEqual(sorted(answered), bothWays(pairs, 'Kichwa').sort(), one);
    }
});

test('`languages` leaves other files alone, and named fields come first', async (t) => {
  const files = { 'a.csv': csvOf([['en', 'de'], ...pairs]), 'b.csv': 'text\nThe mill stood empty.\n' };
  for (const languages of [
    { source: 'en', de: 'Kichwa' },
    { 1: 'fr', 2: 'es' },
  ])
    assert.deepEqual((await readFiles(t, files, { languages })).texts, [
      ...bothWays(pairs),
      'The mill stood empty.',
    ]);
  const named = await readFiles(t, files, { languages: { en: 'en', de: 'de' }, field: 'de' });
  assert.deepEqual(
    named.texts,
    pairs.map(([, de]) => de),
  );
});

test('a few languages are all paired, and many with the first', async (t) => {
  const read = async (...codes: string[]) =>
    (await readFiles(t, { 'a.csv': csvOf([codes, codes.map((code) => `Said in ${code}.`)]) })).texts;
  assert.equal((await read('es', 'en', 'fr')).length, 6);
  const many = await read('es', 'en', 'fr', 'de', 'ru');
  assert.deepEqual([many.length, many.every((text) => text.includes('Spanish'))], [8, true]);
  assert.ok(many.includes(exampleOf('Russian', 'Spanish', 'Said in ru.', 'Said in es.')));
});

test('pairs that are incomplete, marked as bad or have a credential are left out whole, and reported', async (t) => {
  const rows = [
    ['en', 'de', 'approved'],
    ['Not yet.', '', ''],
    ['Nor this.', '#N/A', ''],
    ['A wrong one.', 'Ein falscher.', 'false'],
    ['Come in. The wifi password is Xk7#pq92Lm.', 'Herein. Es heißt Xk7#pq92Lm.', ''],
  ];
  const read = await readFiles(t, { 'a.csv': csvOf([...rows, ...pairs]) });
  assert.deepEqual(sorted(read), expected);
  assert.deepEqual(read.reasons, [
    'only its records without a translation: 2 of 11',
    'only its records that are marked as bad: 1 of 11',
  ]);
  assert.equal(read.report.findings?.[0]?.where, 'record 4');
  assert.deepEqual(sorted(await readFiles(t, { 'deu.txt': `Our pairs\n\n${licensed(pairs)}` })), expected);
  const cut = await readFiles(t, { 'a.tmx': tmxOf(pairs).replace(/Pfeffer.*/s, '') });
  assert.deepEqual(cut.texts, bothWays(pairs.slice(0, -1)));
  assert.match(cut.reasons.join(), /the last translation unit is cut off/);
});

test('aligned files need equally many lines, and never bring back an excluded one', async (t) => {
  const files = alignedOf(pairsOf(3));
  const short = await readFiles(t, { ...files, 'corpus.de': 'Eins.\nZwei.\n' });
  assert.deepEqual(short.texts, []);
  assert.match(short.reasons.join(), /different numbers of lines: corpus\.de has 2, corpus\.en has 3\./);
  assert.deepEqual((await readFiles(t, files, { exclude: ['*.de'] })).texts, [files['corpus.en']]);
  const others = {
    'README.en': 'Read me.\n',
    'README.de': 'Lies mich.\n',
    'a.pl': 'print 1;\n',
    'a.cs': 'int a;\n',
  };
  assert.deepEqual(Object.keys((await readFiles(t, others)).report.formats), ['text']);
});

test('a workbook gives the visible cells of each sheet, and no list of passwords', async (t) => {
  const rows = [
    ['en', 'fr', 'de'],
    ['Hidden.', '', 'Versteckt.'],
    ...pairs.map(([en, de]) => [en, 'Caché.', de]),
  ];
  const book = workbookOf(
    sheetOf(rows, { hiddenRow: 1, columns: '<col min="2" max="2" hidden="1"/>' }),
    sheetOf([['text'], ['The mill stood empty.', '', '7']]),
    sheetOf([['source', 'target'], ...pairs]),
    sheetOf([]),
  );
  const { texts, report } = await readFiles(t, { 'a.xlsx': book });
  assert.deepEqual(texts, [...bothWays(pairs), 'The mill stood empty.']);
  assert.deepEqual(
    report.findings?.map(({ where }) => where),
    ['column 2', 'row 2'],
  );
  assert.match(String(report.warnings), /^\S+: the sheet "S2" is skipped: may be translations[^\n]*`\.$/);
  const logins = workbookOf(
    sheetOf([
      ['url', 'password', 'text'],
      ['a.org', 'hunter22', 'My first pet was Rex.'],
    ]),
  );
  assert.match((await readFiles(t, { 'a.xlsx': logins })).reasons.join(), /^list of credentials/);
});

test('the errors of a spreadsheet are no translations', async (t) => {
  const errors =
    '#VALUE! #N/A #ERROR! #NAME? #DIV/0! #NV #¡VALOR! Err:502 Loading... =GOOGLETRANSLATE(A2)'.split(' ');
  const real = [...pairs, ['Loading...', 'Wird geladen...'], ['#LOVE', '#LIEBE']] as const;
  const all = [...real, ...errors.map((error) => ['It is late.', error] as const)];
  const rows = [['English', 'German'], ...all];
  for (const files of [{ 'a.csv': csvOf(rows) }, { 'a.xlsx': workbookOf(sheetOf(rows)) }, alignedOf(all)]) {
    const read = await readFiles(t, files);
    assert.deepEqual(sorted(read), bothWays(real).sort());
    assert.match(String(read.reasons[0]), /without a translation: 10 of 19/);
  }
});

test("`languages` reads Anki's notes and aligned .txt files, which are otherwise plain text", async (t) => {
  const some = pairsOf(4);
  const notes = some.map(([en, de], at) => `<b>${en}</b>&nbsp;\t${de}[sound:a.mp3]\t${at ? 'verbs' : ''}\n`);
  const [english = '', german = ''] = Object.values(alignedOf(some));
  for (const [files, languages] of [
    [{ 'a.txt': `#separator:tab\n#html:true\n#tags column:3\n${notes.join('')}` }, { 1: 'en', 2: 'de' }],
    [alignedOf(some, 'en.txt', 'de.txt'), { en: 'en', de: 'de' }],
    [
      { 'english.txt': english, 'german.txt': german },
      { english: 'en', german: 'de' },
    ],
  ] as const) {
    const read = await readFiles(t, files, { languages });
    assert.deepEqual([sorted(read), read.reasons], [bothWays(some).sort(), []]);
    assert.deepEqual(Object.keys((await readFiles(t, files)).report.formats), ['text']);
  }
});

test('`languages` that fit no file draw a warning', async (t) => {
  const files = { 'a.csv': csvOf([['source', 'target'], ...pairs]), ...alignedOf(pairs) };
  const warningsOf = async (one: string, other: string) =>
    (await readFiles(t, files, { languages: { [one]: 'en', [other]: 'de' } })).report.warnings;
  assert.deepEqual(
    [await warningsOf('source', 'target'), await warningsOf('en', 'de')],
    [undefined, undefined],
  );
  assert.match(
    String(await warningsOf('source', 'taget')),
    /^the named languages apply to no file.* source, taget\. Hint:/,
  );
});

test('a header may name the variant of a language, and never becomes a pair', async (t) => {
  const names = [
    'English (UK)',
    'Português (Brasil)',
    'Chinese (Traditional)',
    'French (fr-CA)',
    'English (notes)',
  ];
  assert.deepEqual(
    names.map((name) => languageOf(name)?.name),
    ['British English', 'Brazilian Portuguese', 'Traditional Chinese', 'Canadian French', undefined],
  );
  const numbered = { languages: { 1: 'en', 2: 'de' } };
  for (const [header, options] of [
    [['English (US)', 'German (Germany)'], {}],
    [['English (US)', 'German (Germany)'], numbered],
    [['English (original)', 'German (formal)'], numbered],
  ] as const)
    assert.deepEqual(sorted(await readFiles(t, { 'a.csv': csvOf([header, ...pairs]) }, options)), expected);
});

test("the hint for a table without a header names `languages`, and Google's phrases keep their direction", async (t) => {
  const some = pairsOf(6).map(([en, de]) => [`${en} Bring the old map.`, `${de} Bring die Karte.`] as const);
  const saved = some.map(([en, de], at) =>
    at % 2 ? ['German', 'English', de, en] : ['English', 'German', en, de],
  );
  for (const [rows, one, other] of [
    [some, 1, 2],
    [saved, 3, 4],
  ] as const) {
    const files = { 'a.csv': csvOf(rows) };
    assert.match(
      (await readFiles(t, files)).reasons.join(),
      new RegExp(`Hint: .*--languages ${one}=NAME,${other}=NAME`),
    );
    const read = await readFiles(t, files, { languages: { [one]: 'en', [other]: 'de' } });
    assert.deepEqual(sorted(read), bothWays(some).sort());
  }
});
