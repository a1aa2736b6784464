import { isDeepStrictEqual } from 'node:util';
import {
  createLayout,
  EngineError,
  FactError,
  frozenBytes,
  type ParameterLayout,
  type RunConfig,
} from '@murmuration/base';
import { readerOf } from '@murmuration/datasets';
import { type CoordinateRange, stateLength } from '@murmuration/delta';
import {
  checkOperators,
  frozenOf,
  type Model,
  type ParameterDeclaration,
  parametersOf,
  readModel,
  storedLayout,
  type ValueInfo,
} from '@murmuration/graph';
import { factorCount, type MomentTensor, momentTensors } from '../optimizers/factored-moments.ts';
import { type AverageRange, parameterRanges } from '../optimizers/ranges.ts';
import { statisticsLayersOf } from './statistics-layers.ts';

/** A run's forward graph, and how its parameters lie in the flat vectors. */
export interface RunModel {
  readonly model: Model;
  readonly declarations: readonly ParameterDeclaration[];
  readonly layout: ParameterLayout;
  /** Running statistics, which the optimizer and the top-k leave out. */
  readonly averages: readonly AverageRange[];
  /** Those, and a part that each peer trains for itself: what no delta's sparse values have. They rise. */
  readonly kept: readonly CoordinateRange[];
  /** Whether the graph only reads them: then they have no gradient. */
  readonly hasFrozenStatistics?: boolean;
  /** What peers share second moments of. */
  readonly moments: readonly MomentTensor[];
  /** Weights that are inputs and never train. */
  readonly frozen: ParameterLayout;
  /** What samples are fed to: all other inputs. */
  readonly inputs: readonly ValueInfo[];
}

type Bad = (problem: string) => EngineError;

/** The parameters before a run's `delta.localFrom`. */
export function sharedOf(
  declarations: readonly ParameterDeclaration[],
  localFrom: number | undefined,
): readonly ParameterDeclaration[] {
  const { slots, length } = createLayout(declarations);
  return declarations.filter((_, index) => (slots[index]?.offset ?? 0) < (localFrom ?? length));
}

function readParts(graph: Uint8Array, run: RunConfig, bad: Bad): RunModel {
  const model = readModel(graph);
  checkOperators(model);
  const declarations = parametersOf(model);
  const layout = createLayout(declarations);
  const still = frozenOf(model);
  const frozen = createLayout(still);
  const fed = new Set([...layout.slots, ...frozen.slots].map(({ name }) => name));
  const inputs = model.graph.inputs.filter(({ name }) => !fed.has(name));
  if (run.data.kind !== 'own' && !model.graph.outputs.some(({ name }) => name === 'loss'))
    throw bad('it has no output named loss');
  const problem = readerOf(run.data).problemOf?.(inputs);
  if (problem) throw bad(problem);
  if (layout.length !== run.initial.parameters)
    throw bad(`expected ${run.initial.parameters} parameters, got ${layout.length}`);
  const values = run.model.frozen?.values ?? 0;
  if (frozen.length !== values) throw bad(`expected ${values} frozen values, got ${frozen.length}`);
  const [wanted, { bytes }] = [run.model.frozen ? frozenBytes(run.model.frozen) : 0, storedLayout(still)];
  if (bytes !== wanted) throw bad(`expected frozen weights of ${wanted} bytes, got a list of ${bytes}`);
  const { averages } = parameterRanges(declarations, layout);
  const { localFrom } = run.delta;
  const shared = sharedOf(declarations, localFrom);
  const kept = [...averages, ...(localFrom ? [{ start: localFrom, end: layout.length }] : [])];
  if (localFrom && (averages.length > 0 || createLayout(shared).length !== localFrom))
    throw bad('delta.localFrom needs a model without running statistics, and must be where a weight begins');
  const moments = momentTensors(shared, createLayout(shared), run.inner.optimizer.kind);
  const said = run.delta.moments?.values;
  if (said !== undefined && said !== factorCount(moments))
    throw bad(`expected ${said} second-moment factors, got ${factorCount(moments)}`);
  if (run.delta.statistics && !isDeepStrictEqual(run.delta.statistics, statisticsLayersOf(model)))
    throw bad('its running statistics are not those of the setting delta.statistics');
  const { probe } = run;
  if (
    probe &&
    !isDeepStrictEqual(
      averages.map(({ start, end }) => [start, end]),
      [[probe.state, probe.state + stateLength(probe)]],
    )
  )
    throw bad("its only running statistic must be the probe's state");
  return {
    model,
    declarations,
    layout,
    averages,
    kept,
    moments,
    frozen,
    inputs,
    ...(probe && { hasFrozenStatistics: true }),
  };
}

/**
 * Reads the graph and checks it against the run. Throws `EngineError` `bad-graph` when it has an operator that is not
 * on the list (it comes from somebody else, and must be data and nothing more), or is not a training model of as many
 * parameters and frozen values as the run says: an output `loss`, and for text no other inputs than `tokens` and
 * `targets` beside the weights.
 */
export function readRunModel(graph: Uint8Array, run: RunConfig): RunModel {
  const bad = (problem: string, cause?: unknown): EngineError =>
    new EngineError(`The run's model graph is invalid: ${problem}`, { code: 'bad-graph' }, { cause });
  try {
    return readParts(graph, run, bad);
  } catch (error) {
    if (error instanceof EngineError || !(error instanceof FactError)) throw error;
    throw bad(error.message, error);
  }
}
