import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { describe, it } from 'node:test';
import { gunzipSync } from 'node:zlib';
import { openTokenizer } from '@murmuration/tokenizer';

const folder = new URL('fixtures/', import.meta.url);
const read = <Value>(name: string): Value =>
  JSON.parse(gunzipSync(readFileSync(new URL(`${name}.json.gz`, folder))).toString()) as Value;

/** What PyPI's `tokenizers` makes of the texts; `decoded` is null where it is the text again. */
interface Reference {
  readonly tokenizer: object;
  readonly tokens: readonly (readonly number[])[];
  readonly decoded: readonly (string | null)[];
}

const texts = read<readonly string[]>('texts');
const names = readdirSync(folder)
  .map((file) => file.replace('.json.gz', ''))
  .filter((name) => name !== 'texts');

describe('openTokenizer has the tokens of tokenizers', () => {
  assert.ok(names.length > 10);
  for (const name of names)
    it(name, () => {
      const { tokenizer: json, tokens, decoded } = read<Reference>(name);
      const tokenizer = openTokenizer({ file: Buffer.from(JSON.stringify(json)) });
      for (const [at, text] of texts.entries()) {
        const expected = tokens[at] as readonly number[];
        assert.deepEqual([...tokenizer.encode(text)], expected, `tokens of ${JSON.stringify(text)}`);
        assert.deepEqual([...tokenizer.encode(Buffer.from(text))], expected, 'tokens of bytes');
        assert.equal(tokenizer.decode(expected), decoded[at] ?? text);
      }
    });
});
