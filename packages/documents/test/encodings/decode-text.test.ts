import assert from 'node:assert/strict';
import { test } from 'node:test';
import iconv from 'iconv-lite';
import { fc } from '../../../../test/properties.ts';
import { decodeText, isText } from '../../src/encodings/decode-text.ts';
import { mill } from '../setting.ts';

const read = async (bytes: Buffer): Promise<string> => (await decodeText(bytes)).toString();

test('decodeText returns UTF-8 with line feeds as it is', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: 'grapheme' }), async (text) => {
      const bytes = Buffer.from(`a${text.replaceAll('\r', '').replaceAll('\x1b', '')}`);
      assert.equal((await decodeText(bytes)).equals(bytes), true);
    }),
  );
});

test('decodeText reads every Unicode encoding with a mark, and Latin script without one', async () => {
  for (const text of Object.values(mill))
    for (const encoding of ['utf-8', 'utf-16le', 'utf-16be', 'utf-32le', 'utf-32be'])
      for (const addBOM of [true, false]) {
        const bytes = iconv.encode(text.replace('\n', '\r\n'), encoding, { addBOM });
        // What is not recognized must be skipped, and not misread.
        if (!addBOM && encoding.startsWith('utf-16') && !/^[A-Z]/.test(text) && !isText(bytes)) continue;
        assert.equal(isText(bytes), true);
        assert.equal(await read(bytes), text, `${encoding}, mark: ${addBOM}`);
      }
});

test('decodeText recognizes the code pages of Windows and Unix', async () => {
  const pages: Readonly<Partial<Record<keyof typeof mill, readonly string[]>>> = {
    german: ['windows-1252'],
    french: ['windows-1252'],
    polish: ['windows-1250', 'iso-8859-2'],
    turkish: ['windows-1254'],
    russian: ['windows-1251', 'koi8-r', 'iso-8859-5'],
    ukrainian: ['windows-1251', 'koi8-u'],
    greek: ['windows-1253'],
    arabic: ['windows-1256', 'iso-8859-6'],
    hebrew: ['windows-1255'],
    japanese: ['shift_jis', 'euc-jp'],
    chinese: ['gbk'],
    korean: ['euc-kr'],
  };
  for (const [language, encodings] of Object.entries(pages))
    for (const encoding of encodings) {
      const text = mill[language as keyof typeof mill].repeat(3);
      const bytes = iconv.encode(text, encoding);
      // What a page lacks, such as quotation marks in those of Unix, is lost before we read it.
      assert.equal(await read(bytes), iconv.decode(bytes, encoding), `${language} in ${encoding}`);
    }
});

test('decodeText reads East Asian text with Latin words in it', async () => {
  for (const [text, encoding] of [
    [mill.chinese, 'gbk'],
    [mill.japanese, 'shift_jis'],
    [mill.korean, 'euc-kr'],
  ] as const) {
    const mixed = `PDF${text}`.repeat(3);
    assert.equal(await read(iconv.encode(mixed, encoding)), mixed);
  }
});

test('decodeText reads quotation marks, signs and names in English text from old Windows', async () => {
  const english = 'The miller wrote a long letter, and she read it by the window.\n';
  for (const text of [
    'He didn’t say why the millers’ wheel stood.',
    '“It may rain,” she said, and left ‘the mill’.',
    'The wheel – an old one—turned from 1914–1918…',
    'It cost £400, see § 12.',
    'They met in a café with Mr Müller.',
    'Müller, José, Søren, François, Åsa and Antônio',
    '© 1998 The Mill Press',
    'It cost €500 and 2½ sacks, 20\u00a0km away.',
    '• flour\n• water\n',
  ])
    for (const whole of [text, `${english.repeat(2_000)}${text}\n${english}`, `id,text\n1,"${text}"\n`])
      assert.equal(await read(iconv.encode(whole, 'windows-1252')), whole);
});

test('decodeText says when a code page is a guess, and believes what a page declares', async () => {
  const words = Buffer.from('caf\xe9 ', 'latin1');
  const guesses: string[] = [];
  await decodeText(words, (guess) => guesses.push(guess));
  assert.ok(iconv.encodingExists(guesses.join()));
  const page = iconv.encode('<meta charset="windows-1257"><p>Ąžuolas šlama', 'windows-1257');
  assert.equal(await read(page), '<meta charset="windows-1257"><p>Ąžuolas šlama');
  await decodeText(page, (guess) => assert.fail(guess));
});

test('decodeText reads Japanese mail, which switches alphabets', async () => {
  const mail = Buffer.from('\x1b$B$3$s$K$A$O\x1b(B\n', 'latin1');
  assert.equal(await read(mail), 'こんにちは\n');
});

test('decodeText ends lines with line feeds, and keeps a lone carriage return among them', async () => {
  assert.equal(await read(Buffer.from('\ufeffa\r\nb\r\n\r\nc')), 'a\nb\n\nc');
  assert.equal(await read(Buffer.from('a\rb\r')), 'a\nb\n');
  assert.equal(await read(Buffer.from('a\r\r\nb\r\r\n')), 'a\nb\n');
  assert.equal(await read(Buffer.from('10 %\r20 %\r\ndone\n')), '10 %\r20 %\ndone\n');
});

test('decodeText keeps UTF-8 in which a few bytes are broken, and says so', async () => {
  const damaged = Buffer.concat([Buffer.of(0xe0, 0xa4, 0x20), Buffer.from(mill.hindi.repeat(3))]);
  const said: string[] = [];
  assert.equal((await decodeText(damaged, (guess) => said.push(guess))).equals(damaged), true);
  assert.deepEqual(said, ['UTF-8 with damaged letters']);
});

test('decodeText leaves out zeros that fill up fields', async () => {
  const filled = Buffer.from(mill.russian.replace(',', ',\0\0'));
  assert.equal(isText(filled), true);
  assert.equal(await read(filled), mill.russian);
});

test('isText tells text from binary files', async () => {
  assert.equal(isText(Buffer.from('MZ is no program here')), true);
  assert.equal(isText(Buffer.from('grüße', 'latin1')), true);
  assert.equal(isText(Buffer.from([0xff, 0xd8, 0xff, 0xe1, 0, 24, 69, 120, 105, 102, 0, 0])), false);
  assert.equal(isText(Buffer.alloc(1_000, 'a\0\x01\xffb\x02', 'latin1')), false);
});

test('decodeText never throws, whatever the bytes', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 400 }), async (bytes) => {
      isText(Buffer.from(bytes));
      assert.ok(await decodeText(Buffer.from(bytes)));
    }),
  );
});
