/**
 * Named columns and speakers leave the others out, so they stay. If new data lack them, the owner chooses again, and the
 * earlier choice returns with its paths.
 * `languages`, `sentMail` and `contactDetails` suit any data, since they concern only the files that they fit. They stay until they are removed.
 */

import { basename } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import {
  dataSettingsOf,
  noTextSettings,
  type TextSettings,
  textSettingsOf,
  withHint,
} from '@murmuration/base';
import { DocumentsError, findTexts, isWithin, surveyFiles } from '@murmuration/documents';
import type { Settings } from '@murmuration/store';
import { earlierColumnsMax, previewBytesMax } from '../defaults.ts';
import { getJson, putJson } from '../json-settings.ts';
import { type PeerConfigInput, saveConfig, savedConfig } from '../peer-config.ts';
import { settledPatterns } from './saved-patterns.ts';

type Chosen = Pick<PeerConfigInput, 'data' | 'exclude' | 'include' | keyof TextSettings>;
type Survey = Awaited<ReturnType<typeof surveyFiles>>;

export interface FollowedColumns {
  /** To be spread over the given settings. */
  readonly columns?: Pick<Chosen, keyof TextSettings>;
  /** Why the owner must choose again. */
  readonly problem?: string;
}

const setting = 'earlier-columns';

const namedIn = (chosen: Chosen): TextSettings =>
  textSettingsOf({ ...chosen, languages: null, sentMail: null, contactDetails: null });

const hasColumns = (chosen: Chosen): boolean => Object.keys(namedIn(chosen)).length > 0;

/** Whether two paths may name the same data, or a part of them. */
export const areAlike = (one: string, other: string): boolean =>
  basename(one) === basename(other) || isWithin(one, other) || isWithin(other, one);

/** The saved choice, and those before it. */
function choicesIn(store: Pick<Settings, 'getSetting'>): readonly Chosen[] {
  const saved = savedConfig(store);
  const earlier = getJson<Chosen[]>(store, setting) ?? [];
  return [{ data: saved.data, ...namedIn(saved) }, ...earlier].filter(hasColumns);
}

/** Before other data replace the saved ones. */
export function keepColumns(store: Pick<Settings, 'getSetting' | 'putSetting'>, { data }: Chosen): void {
  const others = choicesIn(store).filter((each) => each.data?.length && !isDeepStrictEqual(each.data, data));
  putJson(store, setting, others.slice(0, earlierColumnsMax));
}

/** Withdrawn consent, and columns that the saved data have, are saved at once, since the start may fail for another reason. */
export async function saveColumnsEarly(
  store: Pick<Settings, 'getSetting' | 'putSetting'>,
  chosen: Chosen,
): Promise<void> {
  const [saved, named] = [savedConfig(store), namedIn(chosen)];
  if (saved.sentMail === false && chosen.sentMail !== false) saveConfig(store, { sentMail: undefined });
  if (saved.contactDetails && !chosen.contactDetails) saveConfig(store, { contactDetails: undefined });
  if (!hasColumns(named) || isDeepStrictEqual(named, namedIn(saved))) return;
  if (!isDeepStrictEqual(saved.data, chosen.data) || !(await misfitsOf(chosen)).fitsSome) return;
  const { field, promptField, answerField, speaker } = named;
  saveConfig(store, { field, promptField, answerField, speaker });
}

async function survey(chosen: Chosen): Promise<Survey | undefined> {
  const settings = dataSettingsOf(chosen);
  try {
    return await surveyFiles(findTexts(chosen.data ?? [], settings), settings, previewBytesMax);
  } catch (error) {
    if (!(error instanceof DocumentsError)) throw error;
    return undefined;
  }
}

/** The files that the named columns or the speaker do not suit. Data that are too large to tell keep them. */
async function misfitsOf(chosen: Chosen): Promise<{ misfits: Survey['left']; fitsSome: boolean }> {
  const { read = [], left = [], unchecked = [] } = (await survey(chosen)) ?? {};
  const plain = await survey({ ...chosen, field: null, promptField: null, answerField: null, speaker: null });
  const candidates = [...(plain?.read ?? []), ...(plain?.left ?? [])];
  const misread = candidates
    .filter(({ path, speakers }) => speakers && read.some((file) => file.path === path && !file.speakers))
    .map(({ path }) => ({ path, reason: "a chat, in which the chosen column selects everybody's messages" }));
  const suits = ({ speakers, columns }: (typeof candidates)[number]): unknown =>
    speakers ? chosen.speaker : columns && (chosen.field ?? chosen.answerField);
  const fitsSome =
    unchecked.length > 0 ||
    read.some((file) => suits(file) && !file.languages && !misread.some(({ path }) => path === file.path));
  const suited = new Set(candidates.filter((file) => file.speakers ?? suits(file)).map(({ path }) => path));
  const lacking = fitsSome ? [] : left.filter(({ path }) => suited.has(path));
  return { misfits: [...misread, ...lacking], fitsSome };
}

/** For a start with the given settings, whose paths are absolute. */
export async function followColumns(
  store: Pick<Settings, 'getSetting'>,
  given: Chosen,
): Promise<FollowedColumns> {
  const saved = savedConfig(store);
  const added = given.data?.filter((path) => !saved.data?.includes(path)) ?? [];
  const keys = (Object.keys(noTextSettings) as (keyof TextSettings)[]).filter(
    (key) => given[key] === undefined,
  );
  const columnsOf = (from: Chosen): Chosen => {
    const { languages, sentMail, contactDetails } = saved;
    const all = { ...from, languages, sentMail, contactDetails };
    return Object.fromEntries(keys.map((key) => [key, all[key] ?? null]));
  };
  if (added.length === 0) return { columns: columnsOf(saved) };
  const [choices, patterns] = [choicesIn(store), settledPatterns(given, saved)];
  const earlier =
    choices.find(({ data }) => data?.some((path) => added.includes(path))) ??
    choices.find(({ data }) => data?.some((path) => added.some((other) => areAlike(path, other)))) ??
    // The home screen withdraws the saved data before it starts on others.
    (saved.data?.length || !hasColumns(saved) ? saved : (choices[1] ?? saved));
  const columns = columnsOf(earlier);
  if (!hasColumns(columns)) return { columns: columnsOf(saved) };
  const keepsData = added.length < (given.data?.length ?? 0);
  if (keepsData && hasColumns(columnsOf(saved)) && !isDeepStrictEqual(columns, columnsOf(saved)))
    return { columns, problem: askAgain(`${added.join(', ')} had other ones than the present data`) };
  const [first] = (await misfitsOf({ ...given, ...patterns, ...columns })).misfits;
  return first ? { columns, problem: askAgain(`${first.path} has ${first.reason}`) } : { columns };
}

const askAgain = (cause: string): string =>
  withHint(
    `The saved columns or speaker do not apply to this data: ${cause}`,
    'Name what to train on with --field, --prompt-field and --answer-field, or --speaker. --no-field and --no-speaker remove the saved choice.',
  );
