/** All peers see a run's settings without noise, so none may be derived from private data. */
import { whyPolicyProtects } from '@murmuration/peer';
import { whyDataAreProtected } from '@murmuration/peer/internal';
import { CliError } from '../errors.ts';
import type { TrainOptions } from '../train/terms/train-options.ts';
import { settledDataPaths } from './data-paths.ts';
import { dataSettingsIn } from './options.ts';

type Options = Partial<TrainOptions> & Pick<TrainOptions, 'store'>;

const whyProtected = async (paths: readonly string[], options: Options): Promise<string | undefined> =>
  options.privacy === false ? undefined : await whyDataAreProtected(paths, dataSettingsIn(options));

/** Why `--data` is private; `undefined` if it is not. */
export async function whyPrivate(options: Options): Promise<string | undefined> {
  if (options.privacy || options.askPrivacy?.asked) return 'the run trains on it with differential privacy';
  return (
    whyPolicyProtects(options.store) ?? (await whyProtected(settledDataPaths(options.data ?? []), options))
  );
}

/** The same of other files that settings are derived from: an example table, or the text of a vocabulary. */
export async function whyExampleIsPrivate(
  paths: readonly string[],
  options: Options,
): Promise<string | undefined> {
  const { sharesRecords } = await import('@murmuration/datasets');
  const { data, privacy, askPrivacy } = options;
  const reason = data && (await whyPrivate(options));
  const unit = privacy ? privacy.unit : askPrivacy?.asked?.unit;
  if (reason && (await sharesRecords(paths, settledDataPaths(data), { ...dataSettingsIn(options), unit })))
    return `it has records or people of --data (${reason})`;
  return await whyProtected(paths, options);
}

/** The path of `--schema`, if that is an example table and no declared schema. */
export async function exampleTableOf({ schema }: TrainOptions): Promise<string | undefined> {
  const { declaresSchema } = await import('@murmuration/datasets');
  const [file] = schema === undefined ? [] : settledDataPaths([schema], '--schema');
  return file === undefined || (await declaresSchema(file)) ? undefined : file;
}

/** Throws `CliError` `bad-option` if `--texts` are private. */
export async function checkVocabularyTexts(options: Options): Promise<void> {
  const reason = await whyExampleIsPrivate(settledDataPaths(options.texts ?? [], '--texts'), options);
  if (reason !== undefined)
    throw new CliError(
      `Cannot train the tokenizer on --texts: ${reason}, and all peers would see its frequent words without noise. ` +
        'Pass public text, or omit --vocabulary and --texts.',
      { code: 'bad-option' },
    );
}
