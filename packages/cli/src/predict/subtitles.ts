/** Transcripts as subtitles or plain text. */
import { extname } from 'node:path';
import { type SubtitleFormat, subtitleFormats } from '@murmuration/base';
import { settingsOf } from '@murmuration/run';
import { CliError } from '../errors.ts';

/** The format that `out` asks of a speech model. */
export async function subtitleFormatOf(
  store: string,
  paths: readonly string[],
  out: string | undefined,
): Promise<SubtitleFormat | undefined> {
  const format = subtitleFormats.find((each) => extname(out ?? '').toLowerCase() === `.${each}`);
  if (!format || (await settingsOf(store)).data.kind !== 'speech') return undefined;
  const { findRecordings } = await import('@murmuration/datasets');
  const { length } = findRecordings(paths);
  if (length <= 1) return format;
  throw new CliError(
    `Cannot write ${length} recordings' transcripts to ${out}. Pass one recording, or a name that ends in .csv.`,
    { code: 'bad-option' },
  );
}
