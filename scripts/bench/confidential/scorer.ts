/** Replies and losses of any side's model, by this checkout's writer. Each is computed once, and appended to a file. */
import { openChosenModel } from '@murmuration/run';
import { type Prompt, promptOfText, promptOfTurns, type ScoredToken } from '@murmuration/training';
import type { NewestModel, ReadyModel } from '../../../packages/run/src/use/newest-model.ts';
import { appendLine, linesIn } from '../../lab/journal.ts';
import type { Example } from './canaries.ts';

export type Place = { readonly model: string } | { readonly directory: string; readonly personal?: boolean };

/** The model continues `text`: greedily, unless there is a seed. */
export interface Request extends Example {
  readonly tokensMax: number;
  readonly seed?: string;
}

export interface Loss {
  readonly bits: number;
  readonly bytes: number;
}

/** Concurrent calls are batched. */
export interface Scorer {
  reply(request: Request): Promise<string>;
  /** Of an answer, or of a paragraph after its first token. */
  loss(example: Example): Promise<Loss>;
  close(): Promise<void>;
}

const samplingTemperature = 0.8;

function promptOf({ tokenizer }: ReadyModel, { prompt, text }: Example): Prompt {
  if (prompt === undefined) return promptOfText(tokenizer, text);
  const { tokens, ends } = promptOfTurns(tokenizer, [{ role: 'user', content: prompt }]);
  return { tokens: [...tokens, ...tokenizer.encode(text)], ends };
}

async function replyOf(model: ReadyModel, request: Request): Promise<string> {
  const { tokensMax, seed = '' } = request;
  const temperature = seed ? samplingTemperature : 0;
  const [written] = await model.writer.write([promptOf(model, request)], {
    tokensMax,
    temperature,
    seed,
    slides: true,
  });
  return written?.text ?? '';
}

async function lossOf(model: ReadyModel, example: Example): Promise<Loss> {
  const tokens: ScoredToken[] = [];
  const logprobs = { top: 0, ofPrompt: true, onToken: (token: ScoredToken) => void tokens.push(token) };
  await model.writer.write([promptOf(model, example)], { tokensMax: 0, temperature: 0, seed: '', logprobs });
  const given = example.prompt === undefined ? 1 : promptOf(model, { ...example, text: '' }).tokens.length;
  const scored = tokens.slice(given);
  return {
    bits: scored.reduce((sum, { logprob }) => sum - Number(logprob), 0) / Math.LN2,
    bytes: Buffer.byteLength(scored.map(({ text }) => text).join('')),
  };
}

type OpenedModel = Pick<NewestModel, 'newest' | 'close'>;

export const openScorer = (place: Place, file: string): Scorer =>
  scorerOf(() => openChosenModel({ ...place, threads: 1 }), file);

/** Loads the model only for what `file` lacks. */
export function scorerOf(open: () => Promise<OpenedModel>, file: string): Scorer {
  const lines = linesIn<{ input: Example; output: unknown }>(file);
  const known = new Map(lines.map(({ input, output }) => [JSON.stringify(input), output]));
  let opened: Promise<OpenedModel> | undefined;
  const kept =
    <Input, Output>(compute: (model: ReadyModel, input: Input) => Promise<Output>) =>
    async (input: Input): Promise<Output> => {
      const key = JSON.stringify(input);
      if (known.has(key)) return known.get(key) as Output;
      opened ??= open();
      const output = await compute(await (await opened).newest(), input);
      known.set(key, output);
      appendLine(file, { input, output });
      return output;
    };
  return { reply: kept(replyOf), loss: kept(lossOf), close: async () => (await opened)?.close() };
}
