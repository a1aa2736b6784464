/** Samples of the owner's choice that the common model is measured on, and that this peer does not train on. */
import { type TextSettings, textSettingsOf } from '@murmuration/base';
import type { Engine } from '@murmuration/engine';
import type { Store } from '@murmuration/store';
import { PeerError } from '../errors.ts';
import { type MeasuredRound, measuredCurve } from '../measured-rounds.ts';
import type { PeerConfig } from '../peer-config.ts';
import { keptReports, type MetricsReport } from './measured-metrics.ts';

/** The display name and path of a local evaluation set. */
export interface EvaluationSet {
  /** The shortest unique suffix of its path. */
  readonly name: string;
  readonly path: string;
}

/** The newest measured round of a set. */
export interface SetStatus extends MeasuredRound, MetricsReport {
  readonly set: string;
}

/** Names each distinct path by its shortest unique ending. */
export function evaluationSets(paths: readonly string[]): readonly EvaluationSet[] {
  const sets = [...new Set(paths)].map((path) => ({ path, parts: path.split(/[\\/]/).filter(Boolean) }));
  return sets.map(({ path, parts }) => {
    const nameOf = (all: readonly string[], count: number): string => all.slice(-count).join('/');
    const isShared = (count: number): boolean =>
      sets.some((other) => other.path !== path && nameOf(other.parts, count) === nameOf(parts, count));
    let count = 1;
    while (count < parts.length && isShared(count)) count++;
    return { name: nameOf(parts, count), path };
  });
}

export const setStatuses = (
  store: Pick<Store, 'metrics' | 'getSetting'>,
  sets: readonly EvaluationSet[],
): readonly SetStatus[] =>
  sets.flatMap(({ name, path }) => {
    const newest = measuredCurve(store, path, 1).rounds.at(-1);
    const report = keptReports(store, path).find(({ round }) => round === newest?.round);
    return newest ? [{ set: name, ...newest, ...report }] : [];
  });

/**
 * Throws `PeerError` `bad-evaluation-set` for a path that cannot be measured, or that this peer trains on. For whoever
 * has just named them: later a set may come and go.
 */
export async function checkSets(
  engine: Pick<Engine, 'evaluate'>,
  config: Pick<PeerConfig, 'evaluate' | keyof TextSettings>,
): Promise<void> {
  for (const path of config.evaluate) {
    const bad = (problem: string, cause?: unknown): PeerError =>
      new PeerError(`Evaluation set ${path}: ${problem}`, { code: 'bad-evaluation-set', path }, { cause });
    const { part } = await engine
      .evaluate({ data: [path], bytesMax: 1, ...textSettingsOf(config) })
      .catch((error: Error & { readonly code?: string }) => {
        throw error.code === 'engine-died' ? error : bad(error.message, error);
      });
    if (part === 'held-out')
      throw bad("it overlaps this peer's training data. Use data that no peer trains on.");
  }
}
