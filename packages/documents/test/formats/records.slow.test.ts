import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { MiB } from '@murmuration/base';
import { parquetWriteBuffer } from 'hyparquet-writer';
import { fc } from '../../../../test/properties.ts';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { elementsIn } from '../../src/formats/json-list.ts';
import { readTexts } from '../../src/read-texts.ts';
import type { ReadFile } from '../../src/text-taker.ts';
import { MemoryTaker } from '../memory-taker.ts';
import { mill, readAs, reasonFor } from '../setting.ts';

const rows = Object.values(mill).map((text, id) => ({ id, text, url: `https://example.org/${id}` }));
const texts = rows.map(({ text }) => text);
const lines = (records: readonly unknown[]): string =>
  records.map((each) => `${JSON.stringify(each)}\n`).join('');

test('json and jsonLines find the field with the text, whatever the file is called', async (t) => {
  assert.deepEqual(await readAs(t, 'a.jsonl', lines(rows)), { format: 'JSON lines', texts });
  assert.deepEqual(await readAs(t, 'a.txt', lines(rows)), { format: 'JSON lines', texts });
  assert.deepEqual(await readAs(t, 'a', JSON.stringify(rows, null, 1)), { format: 'JSON', texts });
  assert.deepEqual((await readAs(t, 'a.json', JSON.stringify({ version: 1, data: rows }))).texts, texts);
  assert.deepEqual((await readAs(t, 'a.json', JSON.stringify(texts))).texts, texts);
  const unnamed = rows.map(({ id, text, url }) => ({ id, url, remark: text }));
  assert.deepEqual((await readAs(t, 'a.json', JSON.stringify(unnamed))).texts, texts);
  assert.deepEqual((await readAs(t, 'a.json', JSON.stringify(rows[0]))).texts, [texts[0]]);
});

test('jsonLines reads lines that end with a comma, and a list that is called so', async (t) => {
  assert.deepEqual((await readAs(t, 'a.jsonl', lines(rows).replaceAll('}\n', '},\n'))).texts, texts);
  assert.deepEqual((await readAs(t, 'a.jsonl', JSON.stringify(rows, null, 1))).texts, texts);
});

test('jsonLines goes on after a broken line', async (t) => {
  const broken = `${lines(rows)}{"id": 4, "te`;
  assert.deepEqual((await readAs(t, 'a.jsonl', broken)).texts, texts);
  assert.match(
    await reasonFor(t, 'a.jsonl', mill.french.repeat(20)),
    /^most rows are malformed: line 1 is invalid JSON/,
  );
});

test('broken rows are skipped and named, up to a share that people choose', async (t) => {
  const path = join(temporaryFolder(t), 'a.csv');
  const good = Array.from({ length: 300 }, (_, index) => `${index},"${index} ${mill.russian}"\n`);
  const written = ['id,text\n', ...good.slice(0, 7), '8,a, b\n', '\n', ...good.slice(7)];
  const readWith = async (badRowsMax?: number, known: readonly ReadFile[] = []) => {
    const taker = new MemoryTaker(known);
    const { left } = await readTexts([path], taker, { badRowsMax });
    return { documents: taker.texts.length, reasons: left.map(({ reason }) => reason), kept: taker.kept };
  };
  const cause = 'row 9 has 3 cells, not 2: quote text that contains the delimiter';
  writeFileSync(path, written.join(''));
  const { kept, ...found } = await readWith();
  assert.deepEqual(found, { documents: 300, reasons: [`only its malformed rows: 1 of 301; ${cause}`] });
  assert.deepEqual((await readWith(undefined, kept)).reasons, found.reasons);
  assert.deepEqual((await readWith(0, kept)).documents, 0);
  writeFileSync(path, [...written, ...Array(9).fill('9,c, d\n')].join(''));
  const refused = await readWith();
  const refusal = `too many malformed rows: 10 of 310; ${cause}. Hint: Pass \`--bad-rows 4\` to skip them`;
  assert.deepEqual([refused.documents, refused.reasons], [0, [refusal]]);
  assert.equal((await readWith(0.05)).documents, 300);
});

test('json leaves out settings, numbers, endless depth and what is too large, and says why', async (t) => {
  const settings = { name: 'mill', files: ['dist'], scripts: { build: 'tsc -b' }, private: true };
  assert.match(await reasonFor(t, 'a.json', JSON.stringify(settings)), /^numbers and short values/);
  const described = { name: 'mill', description: 'Finds the letters of the miller and reads them.' };
  assert.equal(await reasonFor(t, 'package.json', JSON.stringify(described)), 'no records');
  assert.match(await reasonFor(t, 'a.json', '[1, 2, 3]'), /^numbers and short values/);
  assert.match(await reasonFor(t, 'a.json', '{"a": '), /^invalid JSON: /);
  assert.match(await reasonFor(t, 'a.json', '['.repeat(MiB)), /^lists nested more than 4000 deep/);
  assert.match(await reasonFor(t, 'a.json', `["${'a'.repeat(129 * MiB)}"]`), /^a record of more than/);
  assert.match(await reasonFor(t, 'a.json', `{"a": "${'a'.repeat(129 * MiB)}"}`), /save it as JSON Lines/);
});

test('a list of JSON is cut where its elements end, wherever its chunks do', async () => {
  const value = fc.jsonValue({ maxDepth: 3 });
  await fc.assert(
    fc.property(fc.array(value), fc.integer({ min: 1, max: 9 }), fc.boolean(), async (list, size, isWide) => {
      const written = Buffer.from(` ${JSON.stringify(list, null, isWide ? 2 : 0)}\n`);
      async function* chunks(): AsyncGenerator<Buffer> {
        for (let at = 0; at < written.length; at += size) yield written.subarray(at, at + size);
      }
      const elements = (await Array.fromAsync(elementsIn(chunks())))
        .flat()
        .filter((json) => json.trim() !== '');
      assert.deepEqual(
        elements.map((json) => JSON.parse(json)),
        JSON.parse(JSON.stringify(list)),
      );
    }),
  );
});

test('json skips broken records of a list, and an end that is cut off', async (t) => {
  const list = JSON.stringify(rows, null, 1);
  assert.deepEqual((await readAs(t, 'a.json', list.slice(0, -10))).texts, texts.slice(0, -1));
  assert.deepEqual((await readAs(t, 'a', list.replace('\n]', ',\n]'))).texts, texts);
  assert.match(await reasonFor(t, 'a.json', `${list}${list}`), /unexpected content after the list/);
});

test('text that only begins like JSON is text', async (t) => {
  assert.equal((await readAs(t, 'a.txt', '{ "Hello", she said }, and went.\n')).format, 'text');
});

test('conversations become readable text', async (t) => {
  const chats = [
    {
      messages: [
        { role: 'user', content: 'कौन?' },
        { role: 'assistant', content: [{ type: 'text', text: 'मैं।' }] },
      ],
    },
    {
      conversations: [
        { from: 'human', value: 'कौन?' },
        { from: 'gpt', value: 'मैं।' },
      ],
    },
    { instruction: 'कौन?', input: '', output: 'मैं।', text: 'Below is an instruction' },
    { prompt: 'कौन?', completion: ' मैं।' },
  ];
  const chat = 'user: कौन?\n\nassistant: मैं।\n';
  assert.deepEqual(
    (await readAs(t, 'chat.jsonl', lines(chats))).texts,
    chats.map(() => chat),
  );
  const telegram = {
    name: 'Anna',
    messages: [{ from: 'Anna', text: ['see ', { type: 'link', text: 'this' }] }],
  };
  assert.deepEqual((await readAs(t, 'result.json', JSON.stringify(telegram))).texts, ['Anna: see this\n']);
});

test('json finds text within other fields, or says how to name it', async (t) => {
  const nested = rows.map(({ id, text }) => ({ id, data: { text, by: 'Anna' } }));
  assert.deepEqual((await readAs(t, 'a.jsonl', lines(nested))).texts, texts);
  assert.deepEqual((await readAs(t, 'a.json', JSON.stringify(nested[0]))).texts, [texts[0]]);
  assert.deepEqual((await readAs(t, 'a.json', JSON.stringify({ response: { docs: rows } }))).texts, texts);
  const unnamed = rows.map(({ id, text }) => ({ id, data: { remark: text } }));
  assert.match(await reasonFor(t, 'a.jsonl', lines(unnamed)), /Try `--field data\.remark`/);
});

test('json reads a list of messages, and those of ChatGPT, as a conversation', async (t) => {
  const said = ['user: कौन?\n\nassistant: मैं।\n'];
  const messages = [
    { role: 'user', content: 'कौन?' },
    { role: 'assistant', content: 'मैं।' },
  ];
  assert.deepEqual((await readAs(t, 'a.json', JSON.stringify(messages))).texts, said);
  const node = (role: string, part: string, parent?: string) => ({
    parent,
    message: { author: { role }, content: { content_type: 'text', parts: [part] } },
  });
  const mapping = {
    c: node('assistant', 'मैं।', 'b'),
    other: node('assistant', 'no', 'b'),
    b: node('user', 'कौन?', 'a'),
    a: { parent: null, message: null },
  };
  const exported = [{ title: 'Who wrote the letter to the miller?', mapping, current_node: 'c' }];
  assert.deepEqual((await readAs(t, 'conversations.json', JSON.stringify(exported))).texts, said);
});

test('notebook gives text and code, without what was printed', async (t) => {
  const cells = [
    { cell_type: 'markdown', source: ['# Mill\n', 'old'] },
    { cell_type: 'code', source: 'print(1)', outputs: [{ text: ['1'] }] },
  ];
  const texts = ['# Mill\nold\n\n```\nprint(1)\n```\n'];
  assert.deepEqual(await readAs(t, 'a.ipynb', JSON.stringify({ cells })), { format: 'Jupyter', texts });
});

test('table finds the column with the text, with any delimiter', async (t) => {
  const cell = (text: string): string => `"${text.replaceAll('"', '""')}"`;
  for (const [name, delimiter] of [
    ['a.csv', ','],
    ['a.csv', ';'],
    ['a.tsv', '\t'],
    ['a.txt', ','],
  ] as const) {
    const table = ['id,text,url', ...rows.map(({ id, text, url }) => [id, cell(text), url].join())];
    const written = `${table.map((row) => (delimiter === ',' ? row : row.replace(/^(\w+),|,(?=[^,]*$)/g, `$1${delimiter}`))).join('\r\n')}\r\n`;
    assert.deepEqual(await readAs(t, name, written), { format: 'table', texts }, `${name} with ${delimiter}`);
  }
  const headless = rows.map(({ id, text }) => `${id},${cell(text.trim())}\n`).join('');
  assert.deepEqual(
    (await readAs(t, 'a.csv', headless)).texts,
    texts.map((text) => text.trim()),
  );
});

test('table reads rows across its pieces, and ends at a quotation mark that nobody closes', async (t) => {
  const long = Array.from({ length: 60_000 }, (_, index) => `${index},"${index} ${mill.russian}"\n`).join('');
  const read = (await readAs(t, 'a.csv', `id,text\n${long}`)).texts;
  assert.equal(read.length, 60_000);
  assert.deepEqual([read[1], read.at(-1)], [`1 ${mill.russian}`, `59999 ${mill.russian}`]);
  assert.match(await reasonFor(t, 'a.csv', `id,text\n1,"${'no end\n'.repeat(10 * MiB)}`), /never closed/);
});

test('conversations are found whatever people make of their names', async (t) => {
  const turns = [
    { role: 'user', content: 'कौन?' },
    { role: 'assistant', content: 'मैं।' },
  ];
  const typed = [
    {
      conversations: [
        { from: ' Human', value: 'कौन?' },
        { from: 'GPT:', value: 'मैं।' },
      ],
    },
  ];
  for (const [name, written] of [
    ['a.jsonl', lines(typed)],
    ['a.csv', 'Questions of 2026,\n,\nPrompt ,Completion,\nकौन?,मैं।,\n'],
  ] as const) {
    const path = join(temporaryFolder(t), name);
    writeFileSync(path, written);
    const taker = new MemoryTaker();
    await readTexts([path], taker);
    assert.deepEqual(
      taker.pieces.map((piece) => piece.turns),
      [turns],
    );
  }
});

test('table finds the names of its columns below a title, and the delimiter that Excel is told', async (t) => {
  const table = (delimiter: string): string =>
    rows.map(({ id, text }) => `${id}${delimiter}"${text.replaceAll('"', '""')}"\n`).join('');
  const titled = `Mills of the world,\n2026,\n,\nid,text\n${table(',')}`;
  assert.deepEqual((await readAs(t, 'a.csv', titled)).texts, texts);
  assert.deepEqual((await readAs(t, 'a.csv', `sep=;\nid;text\n${table(';')}`)).texts, texts);
  assert.deepEqual((await readAs(t, 'a.csv', `id, text \n${table(', ')}`)).texts, texts);
  const column = rows.map(({ text }) => text).join('');
  assert.deepEqual((await readAs(t, 'a.csv', `text\n${column}`)).texts, column.trimEnd().split('\n'));
});

test('table loses one row to a quotation mark that nobody closes', async (t) => {
  const rowsOf = (write: (id: number) => string): string =>
    Array.from({ length: 500 }, (_, id) => `${write(id)}\n`).join('');
  const plain = rowsOf((id) => (id === 99 ? '\n99,"Nobody knows' : `${id},Letter ${id} of the mill`));
  const quoted = rowsOf((id) => (id === 99 ? '"99","Nobody knows' : `"${id}","Letter ${id} of the mill"`));
  for (const written of [plain, quoted]) {
    const path = join(temporaryFolder(t), 'a.csv');
    writeFileSync(path, `id,text\n${written}`);
    const taker = new MemoryTaker();
    const { left } = await readTexts([path], taker);
    assert.deepEqual([taker.texts.length, taker.texts[99]], [499, 'Letter 100 of the mill']);
    assert.match(left[0]?.reason ?? '', /row 10[12] has a quotation mark that is never closed/);
  }
  const spoken = 'id,text\n1,"Dear miller,\nhe said "yes" to it,\nwent"\n2,"So it is"\n';
  assert.deepEqual((await readAs(t, 'a.csv', spoken)).texts, [
    'Dear miller,\nhe said "yes" to it,\nwent',
    'So it is',
  ]);
  const unescaped = Array.from({ length: 20 }, (_, id) => `${id}\t"Yes" said miller ${id}\n`).join('');
  assert.equal((await readAs(t, 'a.tsv', `id\ttext\n${unescaped}`)).texts[19], '"Yes" said miller 19');
  const column = `text\n"Nobody\n${'the miller\n'.repeat(20)}`;
  assert.equal((await readAs(t, 'a.csv', column)).texts.length, 20);
});

test('table begins below titles that have fewer cells', async (t) => {
  const letters = Array.from({ length: 30 }, (_, no) => `${no},A${no},The miller wrote letter ${no}\n`);
  const titled = `Letters of the mill,,\nNo,Shelf,Note\n${letters.join('')}`;
  assert.equal((await readAs(t, 'a.csv', titled)).texts.length, 30);
});

test('a table is known by its rows, and prose, lists and code are none', async (t) => {
  const cells = [['No', 'Shelf', 'Note'], ...rows.map(({ id, text }) => [`${id}`, `A${id}`, text.trim()])];
  const tabs = `${cells.map((row) => row.join('\t')).join('\r\n')}\r\n`;
  const excel = Buffer.from(`\ufeff${tabs}`, 'utf16le');
  for (const [name, content] of [
    ['a.txt', excel],
    ['a', gzipSync(tabs)],
    ['a.txt', cells.map((row) => `${row.map((cell) => `"${cell}"`).join()}\n`).join('')],
  ] as const)
    assert.deepEqual(await readAs(t, name, content), {
      format: 'table',
      texts: texts.map((text) => text.trim()),
    });
  const path = join(temporaryFolder(t), 'a.txt');
  writeFileSync(path, 'No\tNote\n1\tmill\n');
  const taker = new MemoryTaker();
  await readTexts([path], taker, { field: 'Note' });
  assert.deepEqual(taker.texts, ['mill']);
  for (const written of [
    'Roses are red, violets blue\n'.repeat(20),
    `Word\tMeaning\n${'mill\tmoulin\n'.repeat(20)}`,
    'The mill,the wheel\nand all\n'.repeat(20),
    'int a, b;\nint c, d;\n'.repeat(20),
  ])
    assert.equal((await readAs(t, 'a.txt', written)).format, 'text', written.slice(0, 30));
});

test('a spreadsheet of numbers is no text', async (t) => {
  const numbers = `x,y\n${Array.from({ length: 300 }, (_, x) => `${x},${x * x}\n`).join('')}`;
  assert.match(await reasonFor(t, 'a.csv', numbers), /^numbers and short values/);
});

test('parquet finds the column with the text', async (t) => {
  const fileOf = (columnData: Parameters<typeof parquetWriteBuffer>[0]['columnData']): Uint8Array =>
    new Uint8Array(parquetWriteBuffer({ columnData, rowGroupSize: 5 }));
  const id = { name: 'id', data: rows.map((row) => row.id), type: 'INT32' } as const;
  const url = { name: 'url', data: rows.map((row) => row.url), type: 'STRING' } as const;
  const text = { name: 'content', data: texts, type: 'STRING' } as const;
  assert.deepEqual(await readAs(t, 'a.parquet', fileOf([id, url, text])), { format: 'Parquet', texts });
  assert.equal(await reasonFor(t, 'a.parquet', fileOf([id])), 'no text columns');
  assert.match(await reasonFor(t, 'a.parquet', fileOf([id, url])), /^numbers and short values/);
  assert.match(await reasonFor(t, 'a.parquet', fileOf([id, text]).subarray(0, 500)), /^not readable: /);
});

test('table skips a repeated header', async (t) => {
  const files = ['The mill stands by the river.', 'Nobody knows why it is empty.'];
  const joined = files.map((text, id) => `id,text\n${id},${text}\n`).join('');
  assert.deepEqual(
    (await readAs(t, 'a.csv', joined)).texts.map((text) => text.trim()),
    files,
  );
});
