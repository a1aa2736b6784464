/** What the peers of a finished job trained on, as the steps of one optimizer. */

import { join } from 'node:path';
import { adaptersOf } from '@murmuration/autodiff';
import { assert, decodeRunConfig, type PeerId, type RunConfig } from '@murmuration/base';
import { learningRateAt } from '@murmuration/parameters';
import { recipeOf as recordOf } from '@murmuration/recipe';
import { openStore } from '@murmuration/store';
import { openRun, type TrainingInit, textContextOf } from '@murmuration/training';
import { defaultStore } from '../../../packages/cli/src/default-store.ts';
import { runFiles } from '../../../packages/peer/src/session/run-files.ts';
import { replayedAt, replayWeightAt } from '../../../packages/training/src/steps/replay.ts';
import { Friend } from './friend.ts';
import { jsonOf } from './json-output.ts';
import type { Job, Outcome } from './play.ts';

/** One batch of each peer. A token that is not learned has 2³¹ added. */
interface Step {
  readonly rate: number;
  readonly data: number[][][];
  readonly replay: number[][][];
}

export interface Recipe extends Pick<RunConfig, 'inner'> {
  readonly rank: number;
  readonly scale: number;
  readonly replayWeight: number;
  readonly steps: readonly Step[];
}

interface Round {
  readonly contributions: readonly { readonly author: PeerId; readonly steps: number }[];
}

async function storedRun(directory: string): Promise<Omit<TrainingInit, 'self' | 'data' | 'directory'>> {
  const store = openStore({ directory, readOnly: true });
  try {
    const { runId } = store;
    assert(runId, 'the founder has a run');
    const run = decodeRunConfig((await store.getBlob(runId)) as Uint8Array);
    const graph = (await store.getBlob(run.model.graph)) as Uint8Array;
    return { run, runId, graph, threads: 1, ...runFiles(run, store) };
  } finally {
    store.close();
  }
}

const plain = (samples: readonly Uint32Array[]): number[][] => samples.map((tokens) => [...tokens]);

/** Only steps in certified rounds count: PEFT is spared what the peers wasted. `directory` is that of `play`. */
export async function recipeOf(
  { murmur, files }: Job,
  { outputs }: Pick<Outcome, 'outputs'>,
  directory: string,
): Promise<Recipe> {
  const founder = join(directory, 'friend-0');
  const stored = await storedRun(join(founder, defaultStore));
  const { run, runId } = stored;
  const { replay } = recordOf(run, {});
  const rounds = await jsonOf<Round>(new Friend(murmur, founder), 'log', '--from', '1');
  const steps = rounds.map((): Step[] => []);
  let lora: Pick<Recipe, 'rank' | 'scale'> | undefined;
  for (const [index, file] of files.entries()) {
    const self = /this peer is (\w+)/.exec(outputs[index] ?? '')?.[1] as PeerId;
    const init = { ...stored, self, data: [file], directory: join(directory, `samples-${index}`) };
    const { data, tokenizer, runModel } = await openRun(init, () => undefined);
    const [adapter] = adaptersOf(runModel.model);
    const rank = runModel.declarations.find(({ name }) => name === adapter?.a)?.shape[1];
    if (adapter && rank) lora = { rank, scale: adapter.scale };
    const source = data.source({ seed: `${runId}/${self}`, position: 0 });
    const encoding = { tokenizer, context: textContextOf(run, runModel) };
    let taken = 0;
    for (const [round, ofRound] of steps.entries()) {
      const own = rounds[round]?.contributions.filter(({ author }) => author === self) ?? [];
      for (let at = 0; at < own.reduce((sum, each) => sum + each.steps, 0); at++, taken++) {
        const step = ofRound[at] ?? { rate: learningRateAt(run, round), data: [], replay: [] };
        ofRound[at] = step;
        const batches = Array.from({ length: run.inner.accumulate }, () => source?.sequences?.() ?? []);
        step.data.push(plain(batches.flat()));
        if (run.fineTuning && round + at > 0 && replayWeightAt(taken, replay) > 0)
          step.replay.push(plain(replayedAt(init, encoding, taken, replay.samples)));
      }
    }
    assert(taken > 0, 'every friend has contributed');
  }
  assert(lora && run.inner.optimizer.kind === 'adamw', 'the job is LoRA with AdamW');
  return {
    ...lora,
    inner: run.inner,
    replayWeight: replay.every * replay.weight,
    steps: steps.flat(),
  };
}
