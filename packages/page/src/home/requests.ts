/** What the home screen can request, with every field that it accepts. No field names a program. */
import { isAbsolute } from 'node:path';
import { dataSettings } from '@murmuration/base';
import type {
  AmendmentPlan,
  OfferedModel,
  PeerStatus,
  ReviewQuestions,
  StartForm,
  StartReview,
} from '@murmuration/run';
import * as z from 'zod';
import { pathsMax } from '../defaults.ts';

const text = z
  .string()
  .max(8_192)
  .regex(/^[^\0]*$/, 'expected text without NUL');
const path = text.refine(isAbsolute, 'expected an absolute path');
const run = text;

export const homeFields = {
  runs: z.strictObject({}),
  models: z.strictObject({}),
  folder: z.strictObject({ path: text, filter: text }),
  form: z.strictObject({ run: run.optional(), link: text.optional() }),
  review: z.strictObject({
    run: run.optional(),
    link: text.optional(),
    model: text.optional(),
    name: text.optional(),
    nickname: text.optional(),
    data: z.array(path).min(1).max(pathsMax).readonly(),
    exclude: z.array(text).max(pathsMax).readonly(),
    choice: z.enum(['style', 'facts', 'privacy']),
    rendezvous: z.boolean().optional(),
    alwaysOn: z.boolean().optional(),
    reading: z
      .strictObject(dataSettings)
      .pick({ promptField: true, answerField: true, speaker: true, languages: true, sentMail: true })
      .extend({ field: dataSettings.field.unwrap().optional() })
      .optional(),
  }),
  reviewed: z.strictObject({ review: text }),
  confirm: z.strictObject({ review: text }),
  start: z.strictObject({ run }),
  stop: z.strictObject({ run }),
  login: z.strictObject({ run, isOn: z.boolean() }),
  delete: z.strictObject({ run }),
  amendment: z.strictObject({ run }),
  accept: z.strictObject({ run, successor: text }),
  quit: z.strictObject({}),
} as const;

export type HomeFields = { readonly [Name in keyof typeof homeFields]: z.infer<(typeof homeFields)[Name]> };

/** `run` is present for one that is on the home screen already. */
export type HomeForm = StartForm & { readonly run?: string | undefined };

/** The browser translates `code`. `message` is the cause in English. */
export interface Problem {
  readonly code:
    | 'link'
    | 'unreachable'
    | 'model'
    | 'download'
    | 'memory'
    | 'disk'
    | 'text'
    | 'folder'
    | 'login'
    | 'crash'
    | 'other';
  readonly message: string;
}

export interface Activity {
  readonly kind: 'reading' | 'connecting' | 'downloading' | 'preparing';
  readonly share?: number;
  readonly totalBytes?: number;
}

/** What a peer's status has about friends that are offline. */
export type Absence = {
  readonly [Key in 'waitsFor' | 'withoutQuorum' | 'unfinished']?: PeerStatus[Key] | undefined;
};

export interface HomeRun {
  /** The name of its data directory. */
  readonly id: string;
  readonly name: string;
  readonly round: number;
  /** `unfinished`: stopped before the peer had saved the form, which therefore needs another review. */
  readonly state:
    | 'starting'
    | 'running'
    | 'paused'
    | 'waiting'
    | 'ready'
    | 'stopping'
    | 'stopped'
    | 'unfinished';
  readonly hasDashboard: boolean;
  readonly startsAtLogin: boolean;
  readonly activity: Activity | undefined;
  readonly problem: Problem | undefined;
  /** Warnings of the peer's start, in English. */
  readonly notices: readonly string[];
  /** What an amendment needs from the owner. */
  readonly needs: 'consent' | 'link' | undefined;
  /** Of a running peer. It refines the states `running` and `ready`. */
  readonly absence: Absence | undefined;
  /** After crashes in a row. `isDue`: the last of these restarts is still to come. */
  readonly restarts: { readonly count: number; readonly max: number; readonly isDue: boolean } | undefined;
}

interface Entry {
  readonly name: string;
  readonly path: string;
  readonly isFolder: boolean;
}

export interface Folder {
  readonly path: string;
  readonly parent: string | undefined;
  /** The first of `count` matches, folders first. */
  readonly entries: readonly Entry[];
  readonly count: number;
  /** The user's folder, and drives. */
  readonly places: readonly string[];
}

export interface HomeAnswers extends Record<keyof HomeFields, unknown> {
  readonly runs: readonly HomeRun[];
  readonly models: readonly OfferedModel[];
  readonly folder: Folder;
  /** `contactsDht`: already for the review. */
  readonly form: { readonly form: HomeForm; readonly contactsDht: boolean };
  /** Only a review's id starts a peer on new data, so what starts is what was shown. */
  readonly review: { readonly review: string };
  readonly reviewed: StartReview;
  readonly confirm: { readonly run: string };
  readonly amendment: { readonly plan: AmendmentPlan; readonly successor: string; readonly note: string };
}

export type HomeActions = {
  readonly [Name in keyof HomeFields]: (
    fields: HomeFields[Name],
    following: {
      readonly signal: AbortSignal;
      onNews(news: Activity | { readonly questions: ReviewQuestions }): void;
    },
  ) => Promise<HomeAnswers[Name]>;
};
