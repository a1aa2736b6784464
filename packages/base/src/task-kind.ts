/**
 * What a run's model does, while `sample-kinds.ts` describes how its data are stored. The kind is derived from the
 * settings and never stored, so it is no part of a run's id.
 */
import { hasGivenWeights } from './run-config.ts';
import type { RunConfig } from './run-schema.ts';
import { type SampleSettings, textColumnOf } from './sample-kinds.ts';

export type TaskKind =
  | 'language-model'
  | 'text-classifier'
  | 'image-classifier'
  | 'table-classifier'
  | 'table-regression'
  | 'survival'
  | 'array-model'
  | 'speech-model'
  | 'model-without-graph';

/** What differs between kinds of task. */
export interface TaskTraits {
  /** Whether the model predicts the next token, and so can generate text. */
  readonly generates: boolean;
  /** What is measured beside the loss. `predictions`: classification or regression metrics, as the graph's loss implies. */
  readonly metrics: 'none' | 'predictions' | 'survival';
  /** How much a validation reads: the batches or rows that fit its time, or a fixed number of rows. */
  readonly validation: 'timed-batches' | 'timed-rows' | 'fixed-rows';
  /** The rule of early stopping: about one epoch for `text`, several for `rows`. */
  readonly patience: 'text' | 'rows';
  /** The formats of `saveModel`, where the architecture allows them. Every task also exports to a single ONNX file. */
  readonly exports: readonly ('transformers' | 'onnx' | 'gguf' | 'ollama' | 'peft' | 'gguf-adapter')[];
  /** Whether that file takes a table's raw columns, and contains their preprocessing. */
  readonly exportsRawColumns: boolean;
  /** Whether a peer trains on without a quorum. A classifier's rounds take moments, and it needs the others' gradients in each. */
  readonly trainsAlone?: true;
}

const tableTraits: TaskTraits = {
  generates: false,
  metrics: 'predictions',
  // The MLP of a table is fast on any machine, however busy that is at this moment.
  validation: 'fixed-rows',
  patience: 'rows',
  exports: [],
  exportsRawColumns: true,
};

const encoderTraits: TaskTraits = {
  generates: false,
  metrics: 'predictions',
  validation: 'timed-rows',
  patience: 'rows',
  exports: ['transformers'],
  exportsRawColumns: false,
};

const taskTraits: Readonly<Record<TaskKind, TaskTraits>> = {
  'language-model': {
    generates: true,
    metrics: 'none',
    validation: 'timed-batches',
    patience: 'text',
    exports: ['transformers', 'onnx', 'gguf', 'ollama', 'peft', 'gguf-adapter'],
    exportsRawColumns: false,
    trainsAlone: true,
  },
  'text-classifier': encoderTraits,
  'image-classifier': encoderTraits,
  'table-classifier': tableTraits,
  'table-regression': tableTraits,
  survival: { ...tableTraits, metrics: 'survival' },
  // Images too, unless the model is from Hugging Face. The loss is in the graph, so the settings do not tell a classifier from a regression.
  'array-model': {
    generates: false,
    metrics: 'predictions',
    validation: 'timed-rows',
    patience: 'rows',
    exports: [],
    exportsRawColumns: false,
  },
  'speech-model': { ...encoderTraits, metrics: 'none', exports: ['transformers', 'peft'], trainsAlone: true },
  'model-without-graph': { ...encoderTraits, metrics: 'none' },
};

/** The task of a run, from its `data`. A new kind of samples or of label does not compile until it is assigned one. */
export function taskKindOf(data: SampleSettings): TaskKind {
  switch (data.kind) {
    case 'text':
      return 'language-model';
    case 'arrays':
      return data.resize ? 'image-classifier' : 'array-model';
    case 'speech':
      return 'speech-model';
    case 'own':
      return 'model-without-graph';
    case 'table':
      if (textColumnOf(data)) return 'text-classifier';
      if (data.survival) return 'survival';
      if ('classes' in data.label) return 'table-classifier';
      if ('scale' in data.label) return 'table-regression';
      return data.label satisfies never;
  }
}

/** Whether a run fine-tunes a language model, with replay or without. */
export const fineTunesText = (run: RunConfig): boolean =>
  run.data.kind === 'text' && ((run.fineTuning ?? run.partOf) !== undefined || hasGivenWeights(run));

/** In fine-tuning, a private peer stops by its plan instead. */
export const stopsByLoss = (run: RunConfig): boolean =>
  run.trusted?.earlyStopping === true && !fineTunesText(run) && !run.probe;

/** Whether a run refuses a peer that trains with `--privacy`. */
export const rulesOutPrivacy = (run: RunConfig): boolean =>
  stopsByLoss(run) || run.data.kind === 'speech' || Boolean(run.sites && !run.privacy);

/** The traits of a run's task, from its `data`. */
export const taskTraitsOf = (data: SampleSettings): TaskTraits => taskTraits[taskKindOf(data)];

/** Whether a run's peers can take turns, or need a quorum or all sites online. */
export function attendanceOf({ trusted, sites, data }: RunConfig): 'turns' | 'quorum' | 'sites' {
  if (sites) return 'sites';
  return trusted && taskTraitsOf(data).trainsAlone ? 'turns' : 'quorum';
}
