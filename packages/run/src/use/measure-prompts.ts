/** Measures a set of prompts with batched generation. The weights stay exact, so the result is that of the peers. */

import {
  keepsTo,
  type MeasuredModel,
  millionths,
  type PromptItem,
  type SetResult,
} from '@murmuration/datasets';
import type { Checkpoint } from '@murmuration/models';
import type { OfflineRun, StateChoice } from '@murmuration/peer';
import {
  createRememberingModel,
  type LanguageModel,
  loadRuntime,
  type Reading,
  storageFor,
} from '@murmuration/training';
import { readCommonModel } from './common-model.ts';

export interface PromptedModel extends Pick<MeasuredModel, 'context' | 'tokenizer'> {
  readonly checkpoint: Checkpoint;
}

/** Enough to fill a batch. */
const promptsTogether = 32;

/** Gives `work` the engine's model as a checkpoint, unless it is none, or too large for a copy in float32. */
export async function withPromptedModel<Result>(
  { run, store, round }: OfflineRun,
  choice: StateChoice,
  work: (model?: PromptedModel) => Promise<Result>,
): Promise<Result> {
  if (run.data.kind !== 'text') return work();
  const common = await readCommonModel(store.directory, choice);
  try {
    const state = common.newest();
    const checkpoint = state.height === round && state.checkpoint({ adapters: 'beside' });
    if (!checkpoint || storageFor(checkpoint, false).usesFiles) return await work();
    return await work({ checkpoint, context: run.data.context, tokenizer: common.tokenizer });
  } finally {
    common.close();
  }
}

/** Runs all passes of a measurement without a pause. */
export async function resultOf<Result>(passes: AsyncIterator<unknown, Result>): Promise<Result> {
  for (;;) {
    const pass = await passes.next();
    if (pass.done) return pass.value;
  }
}

/** Once a prompt's window slides, each token needs a new KV cache. */
async function isKept(
  model: LanguageModel,
  { context, tokenizer }: PromptedModel,
  item: PromptItem,
): Promise<boolean> {
  let reading: Reading = model.begin();
  let cached = 0;
  async function nextLogits(window: readonly number[]): Promise<Float32Array> {
    if (cached === context) {
      reading.end?.();
      [reading, cached] = [model.begin(), 0];
    }
    const [logits] = await reading.read([window.slice(cached)]);
    cached = window.length;
    return logits as Float32Array;
  }
  try {
    return await resultOf(keepsTo({ context, tokenizer }, nextLogits, item));
  } finally {
    reading.end?.();
  }
}

export async function measurePrompts(
  prompted: PromptedModel,
  items: readonly PromptItem[],
  threads: number,
  onShare: (share: number) => void,
): Promise<SetResult> {
  onShare(0);
  await loadRuntime();
  const { checkpoint } = prompted;
  const model = await createRememberingModel(checkpoint, { threads, ...storageFor(checkpoint, false) });
  const waiting = items.values();
  let [done, right] = [0, 0];
  const workers = Array.from({ length: promptsTogether }, async () => {
    for (const item of waiting) {
      if (await isKept(model.batched?.() ?? model, prompted, item)) right++;
      onShare(++done / items.length);
    }
  });
  await Promise.allSettled(workers);
  await Promise.all([model.close(), ...workers]);
  return { value: Math.round((right / items.length) * millionths), items: items.length };
}
