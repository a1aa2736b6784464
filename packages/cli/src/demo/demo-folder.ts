import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkSurvivesUpdate, processUsing } from '@murmuration/store';
import { removeTree } from '@murmuration/system';
import { CliError } from '@murmuration/system/command';
import { languages } from './defaults.ts';

/** Where the demo keeps what. */
export interface DemoFolder {
  /** One folder of text per language. */
  readonly texts: string;
  textOf(language: string): string;
  storeOf(language: string): string;
}

const marker = '.murmuration-demo';

const refuse = (directory: string, problem: string): never => {
  throw new CliError(`Cannot run the demo in ${directory}: ${problem}. Choose another --directory.`, {
    code: 'store-exists',
    directory,
  });
};

/** Makes the folder, without peers; only one that an earlier demo made is emptied. Throws `CliError` `store-exists`. */
export function prepareFolder(directory: string): DemoFolder {
  const texts = join(directory, 'text');
  const stores = join(directory, 'peers');
  const storeOf = (language: string): string => join(stores, language);
  if (existsSync(directory) && !existsSync(join(directory, marker)))
    refuse(directory, 'the directory exists and was not created by a demo');
  for (const language of [...languages.founders, languages.late, 'trunk-fr']) {
    const pid = processUsing(storeOf(language));
    if (pid !== undefined) refuse(directory, `another demo is running there (process ${pid})`);
  }
  removeTree(stores);
  checkSurvivesUpdate(directory);
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, marker), '');
  return { texts, textOf: (language) => join(texts, language), storeOf };
}
