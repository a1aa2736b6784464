import { readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { tokenizerBytesMax } from '../defaults.ts';
import { TokenizerError } from '../errors.ts';
import { parseJson, toUtf8 } from '../tokenizer-json.ts';
import type { ModelFiles } from './model-files.ts';
import { createTokenizerSource, type TokenizerSource } from './tokenizer-source.ts';
import { wordPieceFile } from './word-piece-file.ts';

const tokenizerName = 'tokenizer.json';

/**
 * Reads a `tokenizer.json`, or that of a model's folder, with what the files beside it say about it.
 *
 * @throws TokenizerError `no-tokenizer`, `old-format`, `bad-tokenizer`
 */
export function readTokenizerFiles(path: string): TokenizerSource {
  const file = findTokenizer(path);
  const beside = basename(file) === tokenizerName ? readBeside(dirname(file)) : {};
  return createTokenizerSource(readLimited(file), beside);
}

/**
 * Reads the tokenizer of an encoder's folder. Many BERT models have only a `vocab.txt`.
 *
 * @throws TokenizerError as `readTokenizerFiles`
 */
export function readEncoderTokenizer(folder: string): TokenizerSource {
  const names = readdirSync(folder);
  if (names.includes(tokenizerName) || !names.includes('vocab.txt')) return readTokenizerFiles(folder);
  const [path, beside] = [join(folder, 'vocab.txt'), readBeside(folder)];
  // Other classes, such as BertJapaneseTokenizer, split words in their own way.
  if (!/^(Distil)?BertTokenizer(Fast)?$/.test(String(beside.tokenizer_class ?? 'BertTokenizer')))
    throw oldFormatError(folder, 'vocab.txt');
  const text = new TextDecoder().decode(toUtf8(readLimited(path)));
  return createTokenizerSource(wordPieceFile(text, beside), beside);
}

/** The file that a path means. */
function findTokenizer(path: string): string {
  const found = statSync(path, { throwIfNoEntry: false });
  if (!found)
    throw new TokenizerError(
      `No tokenizer at ${path}: the path does not exist. Pass a tokenizer.json or a model's folder.`,
      {
        code: 'no-tokenizer',
      },
    );
  if (!found.isDirectory()) {
    const format = oldFormatOf([basename(path)]);
    if (format) throw oldFormatError(path, format);
    return path;
  }
  const names = readdirSync(path);
  if (names.includes(tokenizerName)) return join(path, tokenizerName);
  const format = oldFormatOf(names);
  if (format) throw oldFormatError(path, format);
  throw new TokenizerError(
    `No tokenizer in ${path}: the folder contains none of ${[tokenizerName, ...oldFormats].join(', ')}.`,
    { code: 'no-tokenizer' },
  );
}

/** Files that `tokenizer.json` has replaced. */
const oldFormats = ['tokenizer.model', 'spiece.model', 'vocab.json', 'vocab.txt', 'merges.txt'];
const oldFormatOf = (names: readonly string[]): string | undefined =>
  oldFormats.find((name) => names.includes(name));

const oldFormatError = (path: string, name: string): TokenizerError =>
  new TokenizerError(
    `Cannot load the tokenizer at ${path}: ${name} is a legacy format. Convert it to ${tokenizerName} in ` +
      'Python: transformers.AutoTokenizer.from_pretrained("MODEL_FOLDER").save_pretrained("NEW_FOLDER")',
    { code: 'old-format' },
  );

function readLimited(path: string): Uint8Array {
  const { size } = statSync(path);
  if (size <= tokenizerBytesMax) return readFileSync(path);
  throw new TokenizerError(
    `${path} is too large for a tokenizer: it has ${size.toLocaleString('en')} bytes, and the limit is ` +
      `${tokenizerBytesMax.toLocaleString('en')}.`,
    { code: 'bad-tokenizer' },
  );
}

function readBeside(folder: string): ModelFiles {
  const read = (name: string): Uint8Array | undefined => {
    const path = join(folder, name);
    return statSync(path, { throwIfNoEntry: false })?.isFile() ? readLimited(path) : undefined;
  };
  const readObject = (name: string): object => {
    const bytes = read(name);
    try {
      return bytes ? Object(parseJson(bytes)) : {};
    } catch (cause) {
      throw new TokenizerError(
        `${join(folder, name)} is not valid JSON. Fix or remove the file.`,
        { code: 'bad-tokenizer' },
        { cause },
      );
    }
  };
  const template = read('chat_template.jinja');
  return {
    ...readObject('special_tokens_map.json'),
    ...readObject('tokenizer_config.json'),
    ...(template && { chat_template: new TextDecoder().decode(template) }),
  };
}
