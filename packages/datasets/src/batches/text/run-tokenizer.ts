import { readFileSync } from 'node:fs';
import { EngineError, nameBlob, type SampleSettings, tokenizerFileOf } from '@murmuration/base';
import { diskError, sha256 } from '@murmuration/system';
import { byteTokenizer, openTokenizer, type Tokenizer } from '@murmuration/tokenizer';

function readFile(path: string): Uint8Array {
  try {
    return readFileSync(path);
  } catch (error) {
    throw diskError(error, 'read the tokenizer', path);
  }
}

/**
 * The tokenizer that a run names; that of bytes for samples of another kind, which need none. Throws `EngineError`
 * `bad-tokenizer` for a file that is missing, another one, or none that can be used.
 */
export function openRunTokenizer(data: SampleSettings, path: string | undefined): Tokenizer {
  const named = tokenizerFileOf(data);
  if (!named) return byteTokenizer;
  const { file, bytes: _, vocabulary, ...marks } = named;
  const bad = (problem: string, cause?: unknown): EngineError =>
    new EngineError(
      `Cannot load the run's tokenizer: ${problem}`,
      { code: 'bad-tokenizer', blob: file },
      { cause },
    );
  if (path === undefined) throw bad(`no file was provided for blob ${file}.`);
  const bytes = readFile(path);
  if (nameBlob(bytes, sha256).cid !== file) throw bad(`${path} does not match the hash ${file}.`);
  let tokenizer: Tokenizer;
  try {
    tokenizer = openTokenizer({ file: bytes, ...marks });
  } catch (error) {
    throw bad((error as Error).message, error);
  }
  if (tokenizer.vocabulary !== vocabulary)
    throw bad(`it has ${tokenizer.vocabulary} tokens, but the run specifies ${vocabulary}.`);
  return tokenizer;
}
