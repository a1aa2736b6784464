/**
 * Fine-tunes a model on a peer's data: plain optimizer steps with the peer's masks and KL replay, and no delta. It keeps the
 * checkpoint with the lowest validation loss, which may be the one that it began with.
 */
import { type Cid, cidOfDigest, encodeCbor, type RunConfig, sha256 } from '@murmuration/base';
import type { EngineState, FullEngine } from '@murmuration/engine';
import type { Recipe } from '@murmuration/recipe';
import { personalSteps } from '@murmuration/recipe/presets';
import type { LocalModel } from '@murmuration/system';
import { validated } from './defaults.ts';

/** The schedule has so many rounds, since the number of steps is known only once the engine has read the data. */
const scheduleRounds = 1_000;

/** The settings of an engine for `fineTune`. */
export function personalRunOf(
  { trusted: _, ...run }: RunConfig,
  { rateShare }: Recipe['personal'],
): RunConfig {
  const learningRate = rateShare * run.inner.learningRate;
  return {
    ...run,
    rounds: scheduleRounds,
    round: { ...run.round, steps: 1 },
    inner: { ...run.inner, learningRate, warmupRounds: 0, schedule: { kind: 'cosine', floor: 0 } },
    recipe: { ...run.recipe, 'schedule.warmupSteps': personalSteps.warmup },
  };
}

/** The `bytesMax` for so much text, or so many rows. */
export async function bytesOf(
  engine: Pick<FullEngine, 'evaluate'>,
  run: RunConfig,
  { textBytes, rows }: { readonly textBytes: number; readonly rows: number },
): Promise<number> {
  if (run.data.kind === 'text') return textBytes;
  const { bytes, measured } = await engine.evaluate({ part: 'held-out', bytesMax: 1 });
  return (rows * bytes) / measured;
}

/** Makes a file the engine's model. At height 0 the engine would take it for the initial one. */
export const load = (engine: Pick<FullEngine, 'install'>, { path, tensors }: LocalModel): Promise<void> =>
  engine.install({ path, tensors, block: cidOfDigest(sha256(encodeCbor(tensors))), height: 1, own: [] });

export interface FineTuneInit {
  /** From `personalRunOf`, and the state of its fresh engine. */
  readonly run: RunConfig;
  readonly state: Pick<EngineState, 'documents' | 'samples'>;
  readonly rule: Recipe['personal'];
  /** It begins with the one that validates best. */
  readonly starts: readonly LocalModel[];
  /** Otherwise it stops before the model recites the peer's text. */
  readonly mayMemorize: boolean;
  /** The data lack some classes. Even without a gradient, longer training lets the others' logits outgrow theirs. */
  readonly lacksClasses?: boolean;
  /** Where the result is written. */
  readonly path: string;
  readonly signal?: AbortSignal | undefined;
  onProgress?(share: number): void;
}

/** Returns the hash of the result, and its steps: 0 if none of them helped. */
export async function fineTune(
  init: FineTuneInit,
  engine: FullEngine,
): Promise<{ readonly tensors: Cid; readonly steps: number }> {
  const { run, state, rule, starts, path, signal } = init;
  const bytesMax = await bytesOf(engine, run, validated);
  const lossOf = async (parameters: 'common' | 'local'): Promise<number> =>
    (await engine.evaluate({ part: 'held-out', parameters, bytesMax })).loss;
  const recites = async (): Promise<boolean | undefined> =>
    (await engine.evaluateRecitation({ parameters: 'local', isBrief: true }))?.isReciting;

  const losses: number[] = [];
  for (const start of starts) {
    await load(engine, start);
    losses.push(await lossOf('common'));
  }
  const loss = Math.min(...losses);
  await load(engine, starts[Math.max(0, losses.indexOf(loss))] as LocalModel);
  let best = { loss, steps: 0, tensors: await engine.saveParameters(path, 'common') };

  const samples = state.documents?.training?.samples ?? state.samples?.count ?? 1;
  const wanted = Math.ceil((rule.epochsMax * samples) / (run.batch * run.inner.accumulate));
  const stepsMax = init.lacksClasses ? personalSteps.min : personalSteps.max;
  const steps = wanted && Math.min(stepsMax, Math.max(personalSteps.min, wanted));
  const every = Math.ceil(steps / personalSteps.validations);
  // At the peak rate the loss may rise above that of the start, so the patience counts from the lowest loss since then.
  let lowest = { loss: Number.POSITIVE_INFINITY, steps: 0 };
  for (let done = 0; done < steps && done - lowest.steps < personalSteps.patience * every;) {
    signal?.throwIfAborted();
    init.onProgress?.(done / steps);
    await engine.train({ steps: 1, round: Math.floor((scheduleRounds * done++) / steps) });
    if (done % every !== 0 && done < steps) continue;
    const loss = await lossOf('local');
    if (loss < lowest.loss) lowest = { loss, steps: done };
    if (!(loss < best.loss)) continue;
    if (!init.mayMemorize && (await recites())) break;
    best = { loss, steps: done, tensors: await engine.saveParameters(path, 'local') };
  }
  return { tensors: best.tensors, steps: best.steps };
}
