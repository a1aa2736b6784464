/** Whether a model and a tokenizer belong together. */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { createLayout, EngineError } from '@murmuration/base';
import { tablesOf } from '@murmuration/datasets';
import { classesOf, frozenOf, type Model, parametersOf } from '@murmuration/graph';
import { isGguf, openCheckpoint } from '@murmuration/models';
import {
  byteTokenizer,
  openTokenizer,
  readTokenizerFiles,
  type TokenizerSource,
} from '@murmuration/tokenizer';

/** `bytes`, or the path of a `tokenizer.json`, a folder or a GGUF file that has one; absent where nobody chose. */
export type TokenizerChoice = string | undefined;

/**
 * So many tokens a model that is ready to train on text knows: the rows of its embedding, or the classes of its loss
 * where those are fewer. Absent where the graph shows neither.
 */
function vocabularyOf(model: Model): number | undefined {
  const fed = {
    model,
    inputs: model.graph.inputs,
    layout: createLayout(parametersOf(model)),
    frozen: createLayout(frozenOf(model)),
  };
  const sizes = [tablesOf(fed).get('tokens')?.rows, classesOf(model)?.count].filter(
    (size) => size !== undefined,
  );
  return sizes.length > 0 ? Math.min(...sizes) : undefined;
}

/** The tokenizer that was chosen, unless it is bytes. Throws `TokenizerError`. */
export function readTokenizer(choice: TokenizerChoice): TokenizerSource | undefined {
  if (choice === undefined || choice === 'bytes') return undefined;
  return isGguf(choice) ? openCheckpoint(choice).tokenizer : readTokenizerFiles(choice);
}

/** A model that knows more tokens than this has learned others than bytes. */
const byteModelMax = 512;
/** Embeddings are often larger than their vocabulary, for speed: by less than this. */
const spareRowsMax = 1_024;

/** Files that exporters put beside a model. */
function tokenizerBeside(modelFile: string): string {
  const path = join(dirname(modelFile), 'tokenizer.json');
  return existsSync(path) ? path : 'tokenizer.json';
}

function problemOf(
  known: number,
  modelFile: string,
  choice: TokenizerChoice,
  source: TokenizerSource | undefined,
): string | undefined {
  const counted = (count: number): string => count.toLocaleString('en');
  if (source) openTokenizer(source);
  const needed = source?.vocabulary ?? byteTokenizer.end + 1;
  if (choice === undefined && known > byteModelMax)
    return (
      `${counted(known)} tokens, so it is not a byte-level model. Pass its tokenizer with --tokenizer ` +
      `${tokenizerBeside(modelFile)}, or retrain it on bytes with --tokenizer bytes`
    );
  if (source ? known < needed || known - needed >= spareRowsMax : known < needed)
    return (
      `${counted(known)} tokens, but ${source ? 'this tokenizer has' : 'byte-level text needs'} ` +
      `${counted(needed)}. Pass the tokenizer that the model was trained with: ` +
      `--tokenizer ${tokenizerBeside(modelFile)}` +
      (source && known < needed
        ? ', or resize the embeddings for added tokens before the export (model.resize_token_embeddings).'
        : '')
    );
  return undefined;
}

/**
 * Throws `EngineError` `bad-tokenizer` for a model of text, ready to train, that knows other tokens than the tokenizer
 * makes, and `TokenizerError`. `source` is the chosen tokenizer, read here unless given.
 */
export function checkTokenizer(
  model: Model,
  modelFile: string,
  choice: TokenizerChoice,
  source: TokenizerSource | undefined = readTokenizer(choice),
): void {
  const known = vocabularyOf(model);
  const problem = known === undefined ? undefined : problemOf(known, modelFile, choice, source);
  if (problem !== undefined)
    throw new EngineError(`${modelFile} has a vocabulary of ${problem}`, { code: 'bad-tokenizer', known });
}
