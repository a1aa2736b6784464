import type { ClassMap } from '@murmuration/base';
import type { FrozenBits, Trainable } from '@murmuration/graph';
import type { ProbeEstimate } from '../../prepare/probe-seconds.ts';

/** What a task has found and chosen, beyond the settings that its run stores. */
export interface PlanFacts {
  /** The base model's name, or a description of a new model. */
  readonly model: string;
  /** Which parameters of a base model train. */
  readonly train?: Trainable;
  /** Whether a pretrained classifier keeps its output layer. */
  readonly head?: 'kept' | 'new';
  /** Present if that layer is kept for only some of the classes. */
  readonly changedClasses?: Readonly<Record<'added' | 'dropped', readonly string[]>>;
  /** Present if the frozen weights have fewer bits than usual, to fit in memory. */
  readonly frozenBits?: FrozenBits;
  readonly thinking?: 'on' | 'off';
  /** The amount of this peer's text. `units` are those of differential privacy. */
  readonly data?:
    | { readonly conversations: number; readonly tokens: number; readonly units?: number }
    | { readonly bytes: number };
  /** Present if this peer's data become study material: sentences of documents, and conversations. */
  readonly study?: { readonly passages: number; readonly conversations: number };
  /** Of fine-tuning: the choice in the request, or the answer of `onReview`. */
  readonly memorize?: boolean;
  /** Why the data do not suit study material. */
  readonly studyObstacle?: string;
  /** Name what exceeds the time budget of study material. */
  readonly studyWarnings?: readonly string[];
  /** Columns that the model does not read. */
  readonly leftOut?: readonly { readonly name: string; readonly reason: string }[];
  /** Present if this peer's rows are split by patient. */
  readonly patients?: { readonly column: string; readonly count: number };
  /** Present if rare classes have neutral names in a resumed run. It replaces the request's map, and stays with this peer. */
  readonly classMap?: ClassMap;
  /** Of a run whose head comes from class sums, if this peer has data. */
  readonly probeEstimate?: ProbeEstimate;
  /** For this machine. */
  readonly estimate?: { readonly seconds: number; readonly memoryBytes: number };
}
