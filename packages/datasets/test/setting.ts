/** Texts that the tests of all folders share. */
import { fileURLToPath } from 'node:url';
import { byteTokenizer } from '@murmuration/tokenizer';

export const french: string = fileURLToPath(
  new URL('../../engine/test/fixtures/french.txt', import.meta.url),
);

/** What a reader is told that has no text to read. */
export const withoutText = { tokenizer: byteTokenizer, directory: '', ignored: undefined };
