/** Runs on a pretrained encoder that begin with a head from the sites' class sums. */
import { dataSettingsOf, type SettingsOf, textColumnOf } from '@murmuration/base';
import { encodeTable } from '@murmuration/datasets';
import type { RunModel } from '@murmuration/peer';
import { probePresets } from '@murmuration/recipe/presets';
import { openTokenizer } from '@murmuration/tokenizer';
import { settledDataPaths } from '../../create/data-paths.ts';
import { isPrivateRun, privacyUnitOf } from '../../create/private-data.ts';
import type { Request } from '../../create/request.ts';
import { roundsMax } from '../../create/schedule.ts';
import type { TaskSettings } from '../../create/settings.ts';
import { estimateProbe, type ProbeEstimate } from '../../prepare/probe-seconds.ts';
import { folderOf, imagesIn } from './image-classes.ts';
import { supervisedRecipe } from './supervised.ts';
import { termsOf } from './terms.ts';

/** The options that ask for training by gradients, or for something that only those support. */
const gradientOptions = ['train', 'rounds', 'sites', 'pool', 'classWeights'] as const;

export const wantsProbe = (request: Request): boolean =>
  termsOf(request).trusted !== undefined &&
  (request.aggregation ?? 'mean') === 'mean' &&
  (request.scores ?? 'none') === 'none' &&
  !request.before?.length &&
  gradientOptions.every((option) => !request[option]);

/** The steps are those of fine-tuning, in which no private site takes part. So a private run has the usual ones. */
export function probeRecipe(kind: keyof typeof probePresets, request: Request): TaskSettings {
  const { privacy: _, askPrivacy: __, ...plain } = request;
  const usual = probePresets[kind];
  return { ...termsOf(plain), ...supervisedRecipe({ usual, private: {} }, plain), rounds: roundsMax };
}

/** Texts that are measured for their mean length. */
const sampledTexts = 200;

/** Absent without data. */
export async function estimateForTexts(
  model: RunModel,
  request: Request,
): Promise<ProbeEstimate | undefined> {
  const { data, tokenizer: file } = model;
  const schema = data as SettingsOf<'table'>;
  const column = textColumnOf(schema);
  if (!request.data || !column || !file) return undefined;
  const tokenizer = openTokenizer({ ...column.tokenizer, file });
  const options = { ...dataSettingsOf(request), unit: privacyUnitOf(request), tokenizer, hidesCells: true };
  const { rows, columns } = await encodeTable(settledDataPaths(request.data), schema, options);
  const masks = new BigInt64Array(sampledTexts * column.context);
  const mask = columns.find(({ input }) => input === 'attention_mask');
  for (let at = 0; at < sampledTexts; at++)
    await mask?.read(Math.floor((at * rows) / sampledTexts), masks, at * column.context);
  const tokens = masks.filter(Boolean).length / sampledTexts;
  return estimateProbe(model, {
    records: rows,
    tokens,
    tunes: isPrivateRun(request) ? undefined : 'encoder',
  });
}

export function estimateForImages(model: RunModel, request: Request): ProbeEstimate | undefined {
  const path = folderOf(request);
  const records = path && imagesIn(path, request)?.images;
  return records
    ? estimateProbe(model, { records, tunes: isPrivateRun(request) ? undefined : 'layer' })
    : undefined;
}
