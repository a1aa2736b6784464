/**
 * How fast is text generated after a prompt: with the KV cache, without it, and by llama.cpp and `transformers` from the
 * same weights? All take turns, so that they meet the same machine; a ratio is the median over neighbouring turns. See
 * README.md.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { type Checkpoint, contextOf, graphOf, openCheckpoint } from '@murmuration/checkpoints';
import { createExportedModel } from '@murmuration/evaluator';
import { byteTokenizer, openTokenizer } from '@murmuration/tokenizer';
import { createRememberingModel, createRereadingModel } from '@murmuration/writer';
import { fetchOpenModel } from '../../fetch-open-model.ts';
import { median, pauseMs } from '../timed-models/measure.ts';
import { startLlamaCpp } from './llama-cpp.ts';
import { murmurationSide } from './murmuration.ts';
import type { Side, Started, Task } from './side.ts';
import { startTransformers } from './transformers.ts';

/** Tokens that each turn times. */
const perTurn = 16;

/** The sides in the order of their turns: the key in the JSON, and the name in the table. */
const labels = {
  'remembering, 32 bits': 'KV cache, 32 bits',
  'llama.cpp': 'llama.cpp, f32',
  'remembering, 8 bits': 'KV cache, 8 bits',
  'llama.cpp, 8 bits': 'llama.cpp, q8_0',
  transformers: 'transformers, 32 bits',
  'reading all again': 'no KV cache',
} as const;
type Key = keyof typeof labels;

/** Milliseconds per token, turn by turn. */
type Times = ReadonlyMap<Key, readonly number[]>;

interface Setting {
  readonly checkpoint: Checkpoint;
  readonly task: Task;
  readonly llamaCppBin: string | undefined;
}

function startersOf(
  { checkpoint, task, llamaCppBin }: Setting,
  folder: string,
): Record<Key, () => Promise<Started>> {
  const tokenizer = checkpoint.tokenizer ? openTokenizer(checkpoint.tokenizer) : byteTokenizer;
  const cached = async (bits: 8 | 32): Promise<Side> =>
    murmurationSide(
      await createRememberingModel(checkpoint, { threads: task.threads, bits }),
      tokenizer,
      task,
    );
  const llamaCpp = (storage: 'float32' | 'q8_0'): Promise<Started> =>
    startLlamaCpp(checkpoint, { path: join(folder, `${storage}.gguf`), storage, bin: llamaCppBin }, task);
  return {
    'remembering, 32 bits': () => cached(32),
    'llama.cpp': () => llamaCpp('float32'),
    'remembering, 8 bits': () => cached(8),
    'llama.cpp, 8 bits': () => llamaCpp('q8_0'),
    transformers: () => startTransformers(checkpoint, folder, task),
    async 'reading all again'() {
      const file = { model: graphOf(checkpoint), context: contextOf(checkpoint), tokenizer };
      const model = createRereadingModel(await createExportedModel(file, 'model'));
      return murmurationSide(model, tokenizer, { ...task, tokens: 2 });
    },
  };
}

async function measure(setting: Setting, turns: number): Promise<{ times: Times; notes: string[] }> {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-writing-'));
  const sides = new Map<Key, Side>();
  try {
    const starters = startersOf(setting, folder);
    for (const key of Object.keys(labels) as Key[]) {
      const started = await starters[key]();
      if ('skip' in started) console.log(`${labels[key]} is not compared: ${started.skip}`);
      else sides.set(key, started);
    }
    const times = new Map([...sides.keys()].map((key): [Key, number[]] => [key, []]));
    for (let turn = 0; turn < turns; turn++)
      for (const [key, side] of sides) {
        await setTimeout(pauseMs);
        times.get(key)?.push(await side.turn());
      }
    return { times, notes: [...new Set([...sides.values()].flatMap(({ note }) => note ?? []))] };
  } finally {
    for (const side of sides.values()) await side.close();
    rmSync(folder, { recursive: true, force: true });
  }
}

/** The time of one side divided by that of another; `null` where one did not run. */
function ratioOf(times: Times, over: Key, under: Key): number | null {
  const [above, below] = [times.get(over), times.get(under)];
  return above && below
    ? Number(median(above.map((ms, turn) => ms / (below[turn] as number))).toFixed(2))
    : null;
}

/** Prints the table and returns the figures. */
function report(times: Times): object {
  const [exact, bytes] = ['remembering, 32 bits', 'remembering, 8 bits'] as const;
  const cell = (over: Key, under: Key): string => `${ratioOf(times, over, under)?.toFixed(2)}`.padStart(22);
  console.log(`${'ms per token'.padStart(36)}   ÷ KV cache, 32 bits    ÷ KV cache, 8 bits`);
  for (const [key, all] of times)
    console.log(
      labels[key].padEnd(24) + median(all).toFixed(1).padStart(12) + cell(key, exact) + cell(key, bytes),
    );
  const llamaCpp = { 32: ratioOf(times, 'llama.cpp', exact), 8: ratioOf(times, 'llama.cpp, 8 bits', bytes) };
  for (const bits of [32, 8] as const)
    if (llamaCpp[bits] !== null)
      console.log(`tokens per second at ${bits} bits: ${llamaCpp[bits].toFixed(2)} times those of llama.cpp`);
  return {
    msPerToken: Object.fromEntries([...times].map(([key, all]) => [key, Number(median(all).toFixed(1))])),
    timesFasterThanRereading: ratioOf(times, 'reading all again', exact),
    timesFasterThanTransformers: ratioOf(times, 'transformers', exact),
    timesFasterThanLlamaCpp: llamaCpp[32],
    timesFasterThanLlamaCppAt8Bits: llamaCpp[8],
    timesFasterBy8Bits: ratioOf(times, exact, bytes),
  };
}

function wholeNumber(value: string | undefined, name: string, usual: number): number {
  const number = Number(value ?? usual);
  if (Number.isSafeInteger(number) && number > 0) return number;
  throw new Error(`--${name}: expected a number of at least 1, got ${value}`);
}

/**
 * Answers the question `writing`. Options: `--model PATH` (a folder of Hugging Face or a GGUF file), `--tokens N` of the
 * prompt, `--turns N`, `--llama-cpp FOLDER` with another `llama-server`.
 */
export async function bench(options: readonly string[] = []): Promise<object> {
  const { values } = parseArgs({
    args: [...options],
    options: {
      model: { type: 'string' },
      tokens: { type: 'string' },
      turns: { type: 'string' },
      'llama-cpp': { type: 'string' },
    },
  });
  const length = wholeNumber(values.tokens, 'tokens', 256);
  const turns = wholeNumber(values.turns, 'turns', 5);
  const threads = availableParallelism();
  const checkpoint = openCheckpoint(values.model ?? (await fetchOpenModel()));
  const lengthMax = contextOf(checkpoint) - perTurn - 1;
  if (length > lengthMax)
    throw new Error(
      `--tokens: ${length} and ${perTurn + 1} generated tokens exceed the model's context length. Use at most ${lengthMax}.`,
    );
  const prompt = Array.from({ length }, (_, at) => 100 + ((at * 7_919) % 10_000));
  const task = { prompt, tokens: perTurn, threads };
  const { times, notes } = await measure({ checkpoint, task, llamaCppBin: values['llama-cpp'] }, turns);
  console.log(
    `greedy generation after a prompt of ${length} tokens, ${threads} threads, medians of ${turns} turns`,
  );
  const figures = report(times);
  for (const note of notes) console.log(note);
  return { tokens: length, threads, ...figures, notes };
}
