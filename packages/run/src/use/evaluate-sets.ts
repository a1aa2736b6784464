/** Measures a model of text on evaluation sets: those that people name, or those of its run. */
import { availableParallelism } from 'node:os';
import {
  decodeSet,
  type EvaluationSet,
  measureSet,
  millionths,
  type SetKind,
  type SetResult,
} from '@murmuration/datasets';
import type { OfflineRun } from '@murmuration/peer';
import { RunError } from '../errors.ts';
import { measurePrompts, type PromptedModel, resultOf, withPromptedModel } from './measure-prompts.ts';
import { type NamedSet, openNamedSets, type SetLimit } from './named-sets.ts';
import type { ModelPlace } from './newest-model.ts';
import { type EvaluateOptions, withOffline } from './use-model.ts';

/** The options of `evaluateSets`. */
export type EvaluateSetsOptions = ModelPlace &
  Pick<EvaluateOptions, 'best' | 'round' | 'personal' | 'modelPart' | 'threads'> & {
    /** Files, or names of built-in sets; by default the run's sets. */
    readonly sets?: readonly string[];
    readonly onProgress?: (progress: SetProgress) => void;
  };

/** Which set is being measured, the first being 1, and the share of its questions or prompts that is done. */
export interface SetProgress {
  readonly name: string;
  readonly number: number;
  readonly count: number;
  readonly share: number;
}

/** A model's result on one evaluation set. */
export interface EvaluatedSet extends SetResult {
  readonly name: string;
  readonly kind: SetKind;
  /** The run's threshold for this set, in millionths like `value`. */
  readonly limit?: SetLimit;
}

type LimitedSet = NamedSet & Pick<EvaluatedSet, 'limit'>;

async function setsOfRun({ run, store }: Pick<OfflineRun, 'run' | 'store'>): Promise<readonly LimitedSet[]> {
  const sets: LimitedSet[] = [];
  for (const { name, kind, file, limit } of run.evaluation?.sets ?? []) {
    const bytes = await store.getBlob(file);
    if (bytes) sets.push({ name, set: decodeSet(kind, bytes), ...(limit && { limit }) });
  }
  if (sets.length > 0) return sets;
  throw new RunError(
    'Nothing to evaluate on: this run has no evaluation sets. Pass data or an evaluation set.',
    { code: 'no-data' },
  );
}

/** Questions and prompts are measured in so many parts, so that there is progress to tell. */
const partsMax = 20;

/** The same result as of the whole set at once: each item counts alike, but for texts, which stay together. */
async function measureInParts(
  set: EvaluationSet,
  measure: (set: EvaluationSet) => Promise<SetResult>,
  onShare: (share: number) => void,
): Promise<SetResult> {
  onShare(0);
  if (set.kind === 'text') return measure(set);
  const items = set.items.length;
  const size = Math.ceil(items / partsMax);
  let right = 0;
  for (let from = 0; from < items; from += size) {
    const part = { ...set, items: set.items.slice(from, from + size) } as EvaluationSet;
    const { value } = await measure(part);
    right += Math.round((value / millionths) * part.items.length);
    onShare(Math.min(from + size, items) / items);
  }
  return { value: Math.round((right / items) * millionths), items };
}

const hasPrompts = ({ set }: NamedSet): boolean => set.kind === 'prompts';

export async function measureNamedSets(
  options: EvaluateSetsOptions,
  onResult?: (result: EvaluatedSet) => void,
): Promise<readonly EvaluatedSet[]> {
  const named = options.sets && (await openNamedSets(options.sets));
  const { threads = 'file' in options ? availableParallelism() : 1 } = options;
  async function measureEach(
    sets: readonly LimitedSet[],
    prompted: PromptedModel | undefined,
    measure: (set: EvaluationSet) => Promise<SetResult>,
  ): Promise<readonly EvaluatedSet[]> {
    const results: EvaluatedSet[] = [];
    for (const [index, { name, set, limit }] of sets.entries()) {
      const place = { name, number: index + 1, count: sets.length };
      const onShare = (share: number): void => options.onProgress?.({ ...place, share });
      const measured =
        prompted && set.kind === 'prompts'
          ? await measurePrompts(prompted, set.items, threads, onShare)
          : await measureInParts(set, measure, onShare);
      const result = { name, kind: set.kind, ...measured, ...(limit && { limit }) };
      results.push(result);
      onResult?.(result);
    }
    return results;
  }
  if ('file' in options) {
    const { promptedModelIn, withFile } = await import('./evaluate-file.ts');
    return withFile(options.file, (model) =>
      measureEach(named ?? [], named?.some(hasPrompts) ? promptedModelIn(options.file) : undefined, (set) =>
        resultOf(measureSet(model, set)),
      ),
    );
  }
  return withOffline(options, async (offline) => {
    const sets = named ?? (await setsOfRun(offline));
    const measure = (prompted?: PromptedModel): Promise<readonly EvaluatedSet[]> =>
      measureEach(sets, prompted, async (set) => (await offline.engine.evaluateSets([set]))[0] as SetResult);
    return sets.some(hasPrompts) ? withPromptedModel(offline, options, measure) : measure();
  });
}
