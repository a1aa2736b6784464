import { createRandom, EngineError } from '@murmuration/base';
import type { Tokenizer } from '@murmuration/tokenizer';
import { promptsMax, stopCharactersMax, stopsMax } from './defaults.ts';
import { drawToken } from './draw-token.ts';
import { WriterError } from './errors.ts';
import type { LanguageModel } from './language-model.ts';
import { ReadingWindow } from './reading-window.ts';
import { ReasonedText } from './reasoned-text.ts';
import { TokenScorer } from './token-scorer.ts';
import type { LogprobOptions, Prompt, WriteOptions, Writer, Written } from './writer.ts';
import { WrittenText } from './written-text.ts';

/**
 * OpenAI's penalties: logit − count · frequency − (count > 0) · presence, where `counts` has how often each token was
 * drawn before.
 */
function penalized(
  logits: Float32Array,
  counts: ReadonlyMap<number, number>,
  { frequencyPenalty = 0, presencePenalty = 0 }: Pick<WriteOptions, 'frequencyPenalty' | 'presencePenalty'>,
): Float32Array {
  if (frequencyPenalty === 0 && presencePenalty === 0) return logits;
  const lowered = logits.slice();
  for (const [token, count] of counts)
    lowered[token] = (logits[token] as number) - count * frequencyPenalty - presencePenalty;
  return lowered;
}

const badOption = (problem: string): WriterError => new WriterError(problem, { code: 'bad-option' });

function rethrow(error: unknown): never {
  const isNotFinite = error instanceof EngineError && error.code === 'not-finite';
  throw isNotFinite ? new WriterError(error.message, { code: 'not-finite' }) : error;
}

function checkOptions(prompts: readonly Prompt[], options: WriteOptions): void {
  const {
    temperature,
    topP = 1,
    tokensMax = 1,
    stop = [],
    frequencyPenalty = 0,
    presencePenalty = 0,
  } = options;
  if (prompts.length < 1 || prompts.length > promptsMax)
    throw badOption(`expected 1 to ${promptsMax} prompts at once, got ${prompts.length}`);
  if (!(temperature >= 0 && Number.isFinite(temperature)))
    throw badOption(`temperature: expected a number of at least 0, got ${temperature}`);
  if (!(topP > 0 && topP <= 1))
    throw badOption(`top_p: expected a number above 0 and at most 1, got ${topP}`);
  if (!Number.isFinite(frequencyPenalty + presencePenalty))
    throw badOption(`penalties: expected finite numbers, got ${frequencyPenalty} and ${presencePenalty}`);
  if (!Number.isSafeInteger(tokensMax) || tokensMax < 0)
    throw badOption(`tokens: expected a whole number, got ${tokensMax}`);
  if (stop.length > stopsMax || stop.some((text) => text === '' || text.length > stopCharactersMax))
    throw badOption(`stop: expected up to ${stopsMax} strings of 1 to ${stopCharactersMax} characters`);
}

/** Takes the next token of a text, with the logits before it. */
type Score = (token: number, logits: Float32Array | undefined, isLast: boolean) => void;

function scoreFor(tokenizer: Tokenizer, logprobs: LogprobOptions, prompt: number): Score {
  const scorer = new TokenScorer(tokenizer, logprobs.top);
  return (token, logits, isLast) => logprobs.onToken(scorer.score(token, logits, isLast), prompt);
}

/** One text under way. */
interface Line {
  readonly prompt: Prompt;
  readonly written: WrittenText;
  readonly reasoned: ReasonedText | undefined;
  readonly mayDraw: (token: number) => boolean;
  readonly random: { unit(): number };
  readonly tokens: number[];
  /** How often each of them was drawn. */
  readonly counts: Map<number, number>;
  readonly score: Score | undefined;
  ending: Written['ending'] | undefined;
}

/** Where writing ends in any case. */
interface Most {
  readonly tokens: number;
  readonly bytes: number;
}

/** Takes the next token of a line that is not finished. */
function extend(line: Line, logits: Float32Array, options: WriteOptions, most: Most): void {
  const { temperature, topP = 1 } = options;
  const lowered = penalized(logits, line.counts, options);
  const token = drawToken(lowered, line.mayDraw, { temperature, topP }, line.random.unit());
  line.tokens.push(token);
  line.counts.set(token, (line.counts.get(token) ?? 0) + 1);
  const isEnd = line.prompt.ends.includes(token);
  line.score?.(token, logits, isEnd || line.tokens.length >= most.tokens);
  if (isEnd) line.ending = 'end';
  else {
    line.written.add(token);
    if (line.written.isStopped) line.ending = 'stop';
    else if (line.tokens.length >= most.tokens || line.written.bytes >= most.bytes) line.ending = 'length';
  }
  if (line.ending === undefined) return;
  line.written.end();
  line.reasoned?.end(isEnd);
}

/** Finishes groups of lines side by side, each in a reading of its own. A failure or the signal ends all of them. */
async function finish(
  model: LanguageModel,
  groups: readonly (readonly Line[])[],
  options: WriteOptions,
  most: Most,
): Promise<void> {
  const failed = new AbortController();
  const signal = options.signal ? AbortSignal.any([options.signal, failed.signal]) : failed.signal;
  const readers = groups.map((lines) => ({ lines, window: new ReadingWindow(model) }));
  const abort = (): void => {
    for (const { window } of readers) window.end(signal.reason);
  };
  async function run({ lines, window }: (typeof readers)[number]): Promise<void> {
    while (lines.some(({ ending }) => ending === undefined)) {
      signal.throwIfAborted();
      const logits = await window.read(lines.map(({ prompt, tokens }) => [...prompt.tokens, ...tokens]));
      for (const [index, line] of lines.entries())
        if (line.ending === undefined) extend(line, logits[index] as Float32Array, options, most);
    }
    window.end();
  }
  signal.addEventListener('abort', abort);
  await Promise.all(readers.map((reader) => run(reader).catch((error: unknown) => failed.abort(error))));
  signal.removeEventListener('abort', abort);
  failed.signal.throwIfAborted();
}

/** Lets a language model continue texts in the tokens of its tokenizer. */
export function createWriter(model: LanguageModel, tokenizer: Tokenizer): Writer {
  const { context } = model;
  let last: Promise<unknown> = Promise.resolve();
  const batches = model.batched !== undefined;
  const calls = new Set<Promise<unknown>>();
  let isClosed = false;

  function inTurn<Result>(work: () => Promise<Result>): Promise<Result> {
    const turn = last.then(work);
    last = turn.catch(() => undefined);
    return turn;
  }

  async function scorePrompts(
    current: LanguageModel,
    prompts: readonly Prompt[],
    logprobs: LogprobOptions,
    signal: AbortSignal | undefined,
  ): Promise<void> {
    for (const [index, { tokens }] of prompts.entries()) {
      const score = scoreFor(tokenizer, logprobs, index);
      let position = 0;
      const scoreNext = (logits?: Float32Array): void => {
        signal?.throwIfAborted();
        score(tokens[position] as number, logits, ++position === tokens.length);
      };
      if (tokens.length > 0) scoreNext();
      if (tokens.length > 1)
        for await (const logits of current.readAll(tokens.slice(0, -1))) scoreNext(logits);
    }
  }

  async function write(prompts: readonly Prompt[], options: WriteOptions): Promise<readonly Written[]> {
    const { seed, stop = [], signal, onText, onReasoning, logprobs, slides = false } = options;
    if (isClosed) throw new WriterError('The model was closed during generation.', { code: 'closed' });
    signal?.throwIfAborted();
    const current = model.batched?.() ?? model;
    const longest = Math.max(...prompts.map(({ tokens }) => tokens.length));
    const room = slides ? Number.POSITIVE_INFINITY : context - longest;
    if (room < (options.tokensMax === 0 ? 0 : 1) || (logprobs?.ofPrompt && longest > context))
      throw new WriterError(
        `The prompt is too long: it has ${longest} tokens, and the model's context length is ${context}. ` +
          `Use fewer than ${context} tokens.`,
        { code: 'too-long', tokens: longest, context },
      );
    const most: Most = {
      tokens: Math.min(options.tokensMax ?? room, room),
      bytes: options.bytesMax ?? Number.POSITIVE_INFINITY,
    };
    const lines = prompts.map((prompt, index): Line => {
      const ends = new Set(prompt.ends);
      const tell = (piece: string): void => onText?.(piece, index);
      const reasoned =
        onReasoning &&
        new ReasonedText(tokenizer.decode(prompt.tokens), {
          onText: tell,
          onReasoning: (piece) => onReasoning(piece, index),
        });
      return {
        prompt,
        reasoned,
        written: new WrittenText(tokenizer, stop, reasoned ? (piece) => reasoned.add(piece) : tell),
        mayDraw: (token) => tokenizer.isText(token) || ends.has(token),
        random: createRandom(`${seed}${index === 0 ? '' : `/${index}`}`),
        tokens: [],
        counts: new Map(),
        score: logprobs && scoreFor(tokenizer, logprobs, index),
        ending: most.tokens === 0 || most.bytes === 0 ? 'length' : undefined,
      };
    });
    if (logprobs?.ofPrompt) {
      // Scoring has a KV cache of its own, so one call scores at a time.
      const score = (): Promise<void> => scorePrompts(current, prompts, logprobs, signal);
      await (batches ? inTurn(score) : score());
    }
    await finish(current, batches ? lines.map((line) => [line]) : [lines], options, most);
    return lines.map(({ written, reasoned, tokens, ending = 'length' }) => ({
      text: (reasoned ?? written).text,
      ...(reasoned?.reasoning && { reasoning: reasoned.reasoning }),
      tokens: tokens.length,
      ending,
    }));
  }

  return {
    context,
    batches,
    async write(prompts, options) {
      checkOptions(prompts, options);
      const call = batches ? write(prompts, options) : inTurn(() => write(prompts, options));
      calls.add(call);
      return call.catch(rethrow).finally(() => calls.delete(call));
    },
    async close() {
      isClosed = true;
      await Promise.allSettled(calls);
      await model.close();
    },
  };
}
