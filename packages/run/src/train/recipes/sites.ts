/** Which new runs can have secure aggregation, and what it changes. Sites add their gradients at every step, so no client drift needs correcting. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import {
  isMultiLabel,
  maskedParametersMax,
  maskedTraffic,
  type SettingsOf,
  type StudySettings,
  usualStudyOf,
} from '@murmuration/base';
import { checkOwnSites, type RunModel, readPolicy, sizesOfModel, studyOfPlan } from '@murmuration/peer';
import { maskedDeltas, mergedRounds } from '@murmuration/recipe/presets';
import { problemOfQueries } from '@murmuration/secure';
import type { Request } from '../../create/request.ts';
import type { TaskSettings } from '../../create/settings.ts';
import { badOption } from '../../errors.ts';
import { peerOf } from '../../operate/peer-of.ts';

const refusal = (reason: string): Error => badOption(`Cannot use secure aggregation: ${reason}`);

/** Throws `RunError` `bad-option`, `PeerError` `bad-sites`. */
export function checkSitesRequest(request: Request, task: string): void {
  const { sites, plan, directory, trainer = null, data = [], role = 'guest', minPeers } = request;
  if (!sites && !plan) return;
  if (plan && task !== 'table' && task !== 'survival')
    throw refusal(
      '--plan needs a table of numbers and categories. Pass --label or --schema and no model, or omit --plan.',
    );
  if (sites && minPeers !== undefined && minPeers !== sites.length)
    throw refusal(`the run waits for all ${sites.length} sites, not for ${minPeers}. Omit --min-peers.`);
  checkOwnSites(
    { sites, plan, trainer, patience: request.patience ?? null, data, role },
    existsSync(join(directory, 'key')) ? peerOf(directory) : undefined,
  );
}

/** Absent in a run without exact sums of a table. Throws `PeerError` `bad-settings`, `bad-policy`. */
export function studyOf(
  { sites, askPrivacy, plan, directory }: Request,
  { data }: RunModel,
): StudySettings | undefined {
  if (!sites || askPrivacy || data.kind !== 'table') return undefined;
  const table = data as SettingsOf<'table'>;
  if (isMultiLabel(table)) return undefined;
  const study = plan ? studyOfPlan(plan, table) : usualStudyOf(table);
  return { ...study, cellMin: Math.max(study.cellMin, readPolicy(directory)?.values.min_cell_count ?? 0) };
}

const whole = (count: number): string => Math.round(count).toLocaleString('en-US');

/** Throws `RunError` `bad-option`. */
export function checkSitesModel(
  { sites, model: pretrained }: Request,
  model: RunModel,
  study: StudySettings | undefined,
): void {
  if (!sites) return;
  const { parameters } = sizesOfModel(model);
  const { site, relay } = maskedTraffic(parameters, sites.length);
  if (parameters > maskedParametersMax)
    throw refusal(
      `the model has ${whole(parameters)} trainable parameters, and the limit is ${whole(maskedParametersMax)}. ` +
        `In every step each site would download ${whole(site / 1e6)} MB, and a relaying coordinator would upload ${whole(relay / 1e6)} MB. ` +
        (pretrained
          ? 'Choose a smaller model, or train less of it, as with --train lora:r=4.'
          : 'Choose a smaller model; for a table, declare fewer columns or categories.'),
    );
  const summed = study && { ...(model.data as SettingsOf<'table'>), study };
  const problem = summed && problemOfQueries(summed);
  if (problem)
    throw refusal(
      `${problem}. Declare fewer columns or categories with --schema${study?.plan ? ', or shorten the plan' : ''}.`,
    );
}

const merged = (rounds: number): number => Math.ceil(rounds / mergedRounds);

/** The same steps and schedule in fewer rounds. */
function inLongerRounds({
  steps = 1,
  rounds,
  warmupRounds = 8,
  openEnded,
  trusted,
}: TaskSettings): TaskSettings {
  const floorRound = openEnded?.kind === 'cosine' && openEnded.floorRound;
  return {
    steps: mergedRounds * steps,
    ...(rounds && !trusted?.earlyStopping && { rounds: merged(rounds) }),
    warmupRounds: merged(warmupRounds),
    ...(floorRound && { openEnded: { ...openEnded, floorRound: merged(floorRound) } }),
  };
}

/** A language model keeps its rounds, whose steps take far longer than consensus. */
export const maskedRecipe = ({ shift: _, ...recipe }: TaskSettings, isOfText: boolean): TaskSettings => ({
  ...recipe,
  ...maskedDeltas,
  ...(!isOfText && inLongerRounds(recipe)),
});
