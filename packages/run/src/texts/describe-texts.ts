import { byteTokenizer, type TextTaker, type Tokenizer } from '@murmuration/data';
import type { DocumentsReport } from '@murmuration/documents';
import type { ReadingProgress } from '@murmuration/engine';
import { openStore } from '@murmuration/store';
import { RunError } from '../errors.ts';
import { runOf } from '../folder/run-of.ts';
import { FirstConversation } from './first-conversation.ts';

export interface TextsOptions {
  /** Files and folders, or patterns such as `texts/*.md`. */
  readonly paths: readonly string[];
  /** The folder of a run, whose tokens are counted. */
  readonly directory?: string | undefined;
  /** Or the path of a `tokenizer.json`, or of the folder that has it. Without both, bytes are the tokens. */
  readonly tokenizer?: string | undefined;
  /** The column or field with the text, in tables and JSON. */
  readonly field?: string | undefined;
  /** Whose replies are learned from chat exports. */
  readonly speaker?: string | undefined;
  /** Share of a file's rows that may be broken; 1 % unless given. */
  readonly badRowsMax?: number | undefined;
  /** Told often enough for a progress bar. */
  onProgress?(progress: ReadingProgress): void;
}

async function tokenizerOf(directory: string): Promise<Tokenizer> {
  const store = openStore({ directory, readOnly: true });
  try {
    const { data } = (await runOf(store)).run;
    if (data.kind !== 'text')
      throw new RunError(`${directory}: expected a run that learns from text, got one of ${data.kind}`, {
        code: 'not-text',
        kind: data.kind,
      });
    const { openRunTokenizer } = await import('@murmuration/engine');
    return openRunTokenizer(
      data,
      data.tokenizer === 'bytes' ? undefined : store.blobPath(data.tokenizer.file),
    );
  } finally {
    store.close();
  }
}

async function chooseTokenizer({ directory, tokenizer }: TextsOptions): Promise<Tokenizer> {
  if (directory !== undefined) return tokenizerOf(directory);
  const { readTokenizer } = await import('@murmuration/engine');
  const { openTokenizer } = await import('@murmuration/tokenizer');
  const source = readTokenizer(tokenizer);
  return source ? openTokenizer(source) : byteTokenizer;
}

/**
 * What a peer would learn from files, and what it would leave out and why. Throws `TokenizerError`, `DocumentsError`
 * for a path where nothing is, and `RunError` `no-store`, `not-text` for a folder without a run of text.
 */
export async function describeTexts(options: TextsOptions): Promise<DocumentsReport> {
  const { countTokens, createPace } = await import('@murmuration/corpus');
  const { readTexts } = await import('@murmuration/documents');
  const { paths, field, speaker, badRowsMax, onProgress } = options;
  const secondsLeft = createPace();
  const tokenizer = await chooseTokenizer(options);
  const counter = countTokens(tokenizer);
  const first = new FirstConversation(tokenizer);
  const taker: TextTaker = {
    ...counter,
    take(piece) {
      first.note(piece);
      return counter.take(piece);
    },
  };
  const report = await readTexts(paths, taker, {
    field,
    speaker,
    badRowsMax,
    onProgress: (read) => onProgress?.({ ...read, secondsLeft: secondsLeft(read) }),
  });
  return first.text === '' ? report : { ...report, beginning: first.text };
}
