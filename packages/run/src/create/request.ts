/** A request has only what its user chose: an absent value means "choose for me", or "as saved" for a peer's options. */

import { describeIssues, problemOfPartName } from '@murmuration/base';
import type { PeerComponents, PeerConfigInput, PeerInit } from '@murmuration/peer';
import { overridesSchema } from '@murmuration/recipe';
import * as z from 'zod';
import { badOption } from '../errors.ts';
import type { Following } from './progress.ts';
import { settingTable } from './setting-table.ts';
import { type Defined, schemaOfTable } from './settings.ts';

const requestSchema = schemaOfTable(settingTable).extend({
  /** Trains the part `name`, as `murmur part found` does. `model` is then a new trunk, or the link of a model with parts. */
  part: z.strictObject({ size: z.number().min(1).optional(), from: z.string().optional() }).optional(),
  /** In place of `label`: a column of 1 and 0, or yes and no, for each label of a text classifier. */
  labels: z.array(z.string()).min(2).readonly().optional(),
  /** The cells of `label` list any number of the `classes`, as `fever|cough` does. */
  multiLabel: z.boolean().optional(),
});

/** The options of one peer. Aborting `signal` stops it cleanly, or rejects the call if it has not started yet. */
export interface PeerRequest
  extends PeerConfigInput,
    PeerComponents,
    Following,
    Pick<
      PeerInit,
      | 'serves'
      | 'handsOver'
      | 'limits'
      | 'confirmData'
      | 'privacyNewCohort'
      | 'privacySpent'
      | 'fork'
      | 'discardUnsent'
    > {}

/** The settings of a run, and the options of its first peer. */
export interface TrainRequest extends z.input<typeof requestSchema>, PeerRequest {}

export type Request = Defined<TrainRequest>;

export const isSetting = (key: string): boolean => Object.hasOwn(requestSchema.shape, key);

/** The name of a run's label that has these columns. */
export const nameOfLabels = (columns: readonly string[]): string => columns.join(', ').slice(0, 256);

/** Throws `RunError` `bad-option` that names each bad setting. */
export function checkedRequest(request: TrainRequest): Request {
  const { error } = requestSchema.extend({ set: overridesSchema.optional() }).safeParse(request);
  if (error) throw badOption(`Invalid training request: ${describeIssues(error, request)}`);
  const problem = request.part && request.name !== undefined && problemOfPartName(request.name);
  if (problem) throw badOption(`Invalid name of the part: ${problem}.`);
  const whole = { ...request, label: request.label ?? request.labels?.at(-1) };
  return Object.fromEntries(Object.entries(whole).filter(([, value]) => value !== undefined)) as Request;
}

/** The default name of a table's run begins with so much of its label. */
export const labelInNameMax = 48;
