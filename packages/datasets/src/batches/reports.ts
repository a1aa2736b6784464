/** What is reported of a dataset once it is loaded. */

import type { DocumentsReport } from '@murmuration/documents';
import type { CorpusProgress } from '../corpus/corpus.ts';
import type { ClassOrder, PictureClass } from '../images/pictures.ts';
import type { ConversationFit } from '../sampling/sample-plan.ts';
import type { UnitCount } from '../split/count-units.ts';

/** How far the files of text are read, by their sizes. */
export interface ReadingProgress extends CorpusProgress {}

/** What text comes to as samples, at the run's context. */
export interface TextSamplesReport {
  /** Training samples in one epoch: conversations, passages and windows. */
  readonly samples: number;
  /** Their tokens, without padding. */
  readonly tokens: number;
  /** Of the training and the validation split together. */
  readonly conversations: ConversationFit;
  /** Present if the data are trained on as study material: sentences of documents, and conversations. */
  readonly study?: { readonly passages: number; readonly conversations: number };
  /** The files that study material is made of. */
  readonly studiedFiles?: readonly string[];
  /** Name what exceeds its time budget. */
  readonly studyWarnings?: readonly string[];
  /** Why the data do not suit study material, in a peer that would use it. */
  readonly studyObstacle?: string;
  /** Present where `memorize: false` applies, even with its masks off. So many tokens repeat others, and count once. */
  readonly masked?: { readonly repeatedTokens: number };
  /** Without a validation split there is no validation loss. */
  readonly hasValidation: boolean;
  /** Each with its cause and remedy. */
  readonly warnings: readonly string[];
}

/** How the records are grouped by the `unit` of a guarantee. Exact, so it must never be sent, exported or published. */
export interface UnitsReport extends UnitCount {
  readonly unit: string;
}

/** What was read of text files, and what is trained on. */
export interface TextsReport extends DocumentsReport {
  readonly training?: TextSamplesReport;
  readonly unitCount?: UnitsReport;
}

/** Rows of arrays, or pictures with their classes in the order of their numbers. */
export interface SamplesReport {
  readonly count: number;
  readonly isTable?: true;
  readonly isSpeech?: true;
  /** Present if a table's rows are split by patient. */
  readonly patients?: { readonly column: string; readonly count: number };
  /** About a table's cells, or images. They quote values or file names, so they must never be sent, exported or published. */
  readonly warnings?: readonly string[];
  readonly classes?: readonly PictureClass[] | undefined;
  /** Of texts for an encoder: how many are longer than `context` tokens. */
  readonly truncated?: { readonly count: number; readonly context: number } | undefined;
  readonly classOrder?: ClassOrder | undefined;
  readonly unitCount?: UnitsReport;
}

/** Samples that training never sees, chosen by the run's id, or all. */
export type MeasuredPart = 'held-out' | 'all';
