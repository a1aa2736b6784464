import assert from 'node:assert/strict';
import { cpSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { checkpointIn, graphOf, type Origin, openCheckpoint } from '../../../src/index.ts';
import { folderOf, readFixture, temporaryFolder } from '../../setting.ts';

const model = [...readFixture('llama')].filter(([name]) => name !== 'README.md');
const withFiles = (files: Readonly<Record<string, string>>): [string, Uint8Array][] => [
  ...model,
  ...Object.entries(files).map(([name, text]): [string, Uint8Array] => [name, Buffer.from(text)]),
];

const cards: Readonly<
  Record<string, readonly [files: Readonly<Record<string, string>>, expected: Origin | undefined]>
> = {
  'a card with lists': [
    {
      'README.md':
        '---\nlibrary_name: transformers\nlicense: other # see below\nlicense_name: "own"\nlicense_link: LICENSE\n' +
        'language:\n- en\n- "no"\nbase_model:\n- a/b\n---\n\n# Small Model\n\ntext\n',
    },
    {
      name: 'Small Model',
      license: 'other',
      licenseName: 'own',
      licenseLink: 'LICENSE',
      languages: ['en', 'no'],
    },
  ],
  'a list in one line, and the line ends of Windows': [
    { 'README.md': '---\r\nlanguage: [en, fr]\r\nlicense: mit\r\n---\r\n' },
    { license: 'mit', languages: ['en', 'fr'] },
  ],
  'a licence alone': [
    { LICENSE: '\n          Apache License\n       Version 2.0, January 2004\n' },
    { license: 'apache-2.0' },
  ],
  'a card without a head': [{ 'README.md': 'license: mit\n' }, undefined],
  nothing: [{}, undefined],
};

for (const [what, [files, expected]] of Object.entries(cards))
  test(`a model's origin is known from ${what}, and after training`, (t) => {
    const checkpoint = openCheckpoint(folderOf(t, withFiles(files)));
    assert.deepEqual(checkpoint.origin, expected);
    const graph = graphOf(checkpoint);
    assert.deepEqual(checkpointIn(graph, { weights: checkpoint.tensors })?.origin, expected);
  });

test("a model's name at Hugging Face is known from its card, or from the folder of its downloads", (t) => {
  const folder = folderOf(t, withFiles({ 'README.md': "AutoModel.from_pretrained('owner/Small-1.5B')\n" }));
  const parent = temporaryFolder(t);
  const places = {
    [join(parent, 'Small-1.5B')]: 'owner/Small-1.5B',
    [join(parent, 'Small')]: undefined,
    [join(parent, 'models--some-one--Other_2', 'snapshots', '0a1b')]: 'some-one/Other_2',
  };
  for (const [path, repository] of Object.entries(places)) {
    mkdirSync(path, { recursive: true });
    cpSync(folder, path, { recursive: true });
    assert.equal(openCheckpoint(path).origin?.repository, repository, path);
  }
});
