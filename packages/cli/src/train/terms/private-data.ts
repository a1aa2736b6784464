/** All peers see a run's settings without noise, so none may be derived from private data. */
import { whyDataAreProtected, whyPolicyProtects } from '@murmuration/peer';
import { settledDataPaths } from '../../commands/data-paths.ts';
import { dataSettingsIn } from '../../commands/options.ts';
import type { TrainOptions } from './train-options.ts';

/** Whether an example table is among the data, under whatever name: a file is listed once. */
async function isAmong(example: string, data: readonly string[]): Promise<boolean> {
  const { tableFilesIn } = await import('@murmuration/datasets');
  return tableFilesIn([...data, example]).length < tableFilesIn(data).length + tableFilesIn([example]).length;
}

/** Why `--data`, or else the table `example`, is private; `undefined` if it is not. */
export async function whyPrivate(options: TrainOptions, example?: string): Promise<string | undefined> {
  const data = settledDataPaths(options.data ?? []);
  const isOwn = example === undefined || (await isAmong(example, data));
  if (isOwn && (options.privacy || options.askPrivacy?.asked))
    return 'the run trains on it with differential privacy';
  const byPolicy = isOwn ? whyPolicyProtects(options.store) : undefined;
  if (byPolicy !== undefined || options.privacy === false) return byPolicy;
  return await whyDataAreProtected(example === undefined ? data : [example], dataSettingsIn(options));
}

/** The path of `--schema`, if that is an example table and no declared schema. */
export async function exampleTableOf({ schema }: TrainOptions): Promise<string | undefined> {
  const { declaresSchema } = await import('@murmuration/datasets');
  const [file] = schema === undefined ? [] : settledDataPaths([schema], '--schema');
  return file === undefined || (await declaresSchema(file)) ? undefined : file;
}
