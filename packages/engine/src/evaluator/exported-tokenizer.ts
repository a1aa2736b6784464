/** An exported model carries its tokenizer, as metadata: without it nobody could feed the model. */
import { readFileSync } from 'node:fs';
import { type SampleSettings, tokenizerFileOf } from '@murmuration/base';
import { byteTokenizer, openTokenizer, type Tokenizer } from '@murmuration/tokenizer';

/** Metadata of an exported model; absent where each byte is a token. */
export const tokenizerKey = 'murmuration.tokenizer';

/** The text of `tokenizer.json`, and what the run's settings say beside it. */
interface ExportedTokenizer {
  readonly file: string;
  readonly begin?: number;
  readonly end?: number;
  readonly chat?: string;
}

/** Metadata for a model of a run whose tokenizer is in the file. */
export function tokenizerMetadata(
  data: SampleSettings,
  path: string | undefined,
): Readonly<Record<string, string>> {
  const named = tokenizerFileOf(data);
  if (!named || path === undefined) return {};
  const { file: _, bytes: __, vocabulary: ___, ...marks } = named;
  const exported: ExportedTokenizer = { file: new TextDecoder().decode(readFileSync(path)), ...marks };
  return { [tokenizerKey]: JSON.stringify(exported) };
}

/** The tokenizer of an exported model. Throws where the metadata is none of ours. */
export function tokenizerIn(metadata: Readonly<Record<string, string>>): Tokenizer {
  const text = metadata[tokenizerKey];
  if (text === undefined) return byteTokenizer;
  const { file, ...marks } = JSON.parse(text) as ExportedTokenizer;
  return openTokenizer({ file: new TextEncoder().encode(file), ...marks });
}
