/** All peers see a run's settings without noise, so none may be derived from private data. */

import { dataSettingsOf } from '@murmuration/base';
import { declaresSchema, sharesRecords } from '@murmuration/datasets';
import { whyDataAreProtected, whyPolicyProtects } from '@murmuration/peer';
import { badOption } from '../errors.ts';
import { settledDataPaths } from './data-paths.ts';
import type { Request } from './request.ts';

/** Whether any peer is expected to train with differential privacy. The run then gets the recipe that suits noise. */
export const isPrivateRun = ({ privacy, askPrivacy }: Request): boolean => Boolean(privacy || askPrivacy);

export const privacyUnitOf = ({ privacy, askPrivacy }: Request): string | undefined =>
  (privacy ?? askPrivacy?.asked)?.unit;

const whyProtected = async (paths: readonly string[], request: Request): Promise<string | undefined> =>
  request.privacy === null ? undefined : await whyDataAreProtected(paths, dataSettingsOf(request));

/** Why `--data` is private; `undefined` if it is not. */
export async function whyPrivate(request: Request): Promise<string | undefined> {
  if (request.privacy || request.askPrivacy?.asked) return 'the run trains on it with differential privacy';
  return (
    whyPolicyProtects(request.directory) ??
    (await whyProtected(settledDataPaths(request.data ?? []), request))
  );
}

/** The same of other files that settings are derived from: an example table, or the text of a vocabulary. */
export async function whyExampleIsPrivate(
  paths: readonly string[],
  request: Request,
): Promise<string | undefined> {
  const { data } = request;
  const reason = data && (await whyPrivate(request));
  const unit = privacyUnitOf(request);
  if (reason && (await sharesRecords(paths, settledDataPaths(data), { ...dataSettingsOf(request), unit })))
    return `it has records or people of --data (${reason})`;
  return await whyProtected(paths, request);
}

/** The path of `--schema`, if that is an example table and no declared schema. */
export async function exampleTableOf({ schema }: Request): Promise<string | undefined> {
  const [file] = schema === undefined ? [] : settledDataPaths([schema], '--schema');
  return file === undefined || (await declaresSchema(file)) ? undefined : file;
}

/** Throws `RunError` `bad-option` if `--texts` are private. */
export async function checkVocabularyTexts(request: Request): Promise<void> {
  const reason = await whyExampleIsPrivate(settledDataPaths(request.texts ?? [], '--texts'), request);
  if (reason !== undefined)
    throw badOption(
      `Cannot train the tokenizer on --texts: ${reason}, and all peers would see its frequent words without noise. ` +
        'Pass public text, or omit --vocabulary and --texts.',
    );
}
