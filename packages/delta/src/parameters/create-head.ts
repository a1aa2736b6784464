import type { Cid } from '@murmuration/base';
import type { ErrorFeedback, Head, TrainingHead } from './parameters.ts';
import { portableRunner, type ShardRunner, type Vector } from './shards/sharded.ts';
import { copyVector } from './shards/whole-vectors.ts';

/** A head at genesis that only follows blocks. */
export const createObserverHead = <Values extends Vector>(
  parameters: Values,
  genesis: Cid,
  errors: ErrorFeedback,
  runner: ShardRunner = portableRunner,
): Head & { readonly parameters: Values } => ({
  errors,
  runner,
  parameters,
  local: undefined,
  residual: undefined,
  ahead: 0,
  shift: undefined,
  position: { block: genesis, height: 0 },
  applied: [],
  sent: [],
  newest: undefined,
});

/** The same head with vectors to train on; θ_local starts as θ. `allocate` returns zeros, as many as θ has. */
export function withTraining<Values extends Vector>(
  head: Head & { readonly parameters: Values },
  local: Values,
  allocate: () => Values,
): TrainingHead<Values> {
  copyVector(head.runner, head.parameters, local);
  return { ...head, local, residual: allocate(), shift: head.errors.shift && allocate() };
}

/** A head at genesis, with all vectors in this thread's memory. */
export const createHead = (
  parameters: Float32Array,
  local: Float32Array,
  genesis: Cid,
  errors: ErrorFeedback,
): TrainingHead<Float32Array> =>
  withTraining(createObserverHead(parameters, genesis, errors), local, () => new Float32Array(local.length));
