import { extname } from 'node:path';
import { type SubtitleFormat, subtitleFormats, subtitleOf } from '@murmuration/base';
import {
  type PredictionSummary,
  type PredictOptions,
  predict,
  settingsOf,
  settledDataPaths,
} from '@murmuration/run';
import { badOption, counted, exitCodes, formatDuration, untilInterrupted } from '@murmuration/system/command';
import type { Command } from 'commander';
import {
  collect,
  confirmScaleOption,
  type StoreOptions,
  wholeNumber,
  withBest,
  withJson,
  withStore,
} from '../commands/options.ts';
import { havePersonal, personalOption } from '../commands/personal-option.ts';
import { warnOfStatistics } from '../commands/warn-of-statistics.ts';
import { printError } from '../print-error.ts';
import { createTimedLine } from '../terminal/timed-line.ts';
import { printableLines } from '../words/text-width.ts';
import { csvLine } from './csv-line.ts';
import { withOutputFile } from './output-file.ts';

interface Options extends StoreOptions, Omit<PredictOptions, 'directory'> {
  readonly out?: string;
}

/** Resolves when a slow reader has taken the text. */
const print = (text: string): Promise<unknown> =>
  new Promise((resolve) => process.stdout.write(process.stdout.isTTY ? printableLines(text) : text, resolve));

/** The format that `out` asks of a speech model. */
async function subtitleFormatOf(
  store: string,
  paths: readonly string[],
  out: string | undefined,
): Promise<SubtitleFormat | undefined> {
  const format = subtitleFormats.find((each) => extname(out ?? '').toLowerCase() === `.${each}`);
  if (!format || (await settingsOf(store)).data.kind !== 'speech') return undefined;
  const { findRecordings } = await import('@murmuration/datasets');
  const { length } = findRecordings(paths);
  if (length <= 1) return format;
  throw badOption(
    `Cannot write ${length} recordings' transcripts to ${out}. Pass one recording, or a name that ends in .csv.`,
  );
}

async function runPredict({ store, json, out, ...options }: Options, signal: AbortSignal): Promise<void> {
  const paths = settledDataPaths(options.data);
  const { tableFilesIn } = await import('@murmuration/datasets');
  await warnOfStatistics(store);
  const format = await subtitleFormatOf(store, paths, out);
  await havePersonal({ store, personal: options.personal });

  function predictInto(write: (text: string) => unknown): Promise<PredictionSummary> {
    const line = createTimedLine('predicting', { quiet: out === undefined });
    let count = 0;
    return predict({ ...options, directory: store }, (rows, columns) => {
      signal.throwIfAborted();
      const { start, end, prediction: text } = rows[0] ?? {};
      if (format && typeof text !== 'string')
        throw badOption(`Cannot transcribe ${paths[0]}: ${rows[0]?.problem}.`);
      if (format) {
        line.show(`transcribing, ${formatDuration(1_000 * Number(end))} done`);
        return write(
          subtitleOf(format, { start: Number(start), end: Number(end), text: `${text}` }, count++),
        );
      }
      const header = count === 0 && !json ? csvLine(columns) : '';
      count += rows.length;
      line.show(`predicting, ${counted(count, 'row')}`);
      const lines = rows.map((row) =>
        json ? `${JSON.stringify(row)}\n` : csvLine(columns.map((name) => row[name])),
      );
      return write(header + lines.join(''));
    }).finally(line.close);
  }

  const { round, rows, failed, warnings } = await (out === undefined
    ? predictInto(print)
    : withOutputFile(out, [...paths, ...tableFilesIn(paths).map(String)], predictInto));
  printError(
    `${format ? `Transcribed ${counted(rows, 'segment')}` : `Predicted ${counted(rows - failed, 'row')}`} with the ${options.personal ? 'personal ' : ''}model of round ${round}${out ? `: ${out}` : '.'}`,
  );
  for (const warning of warnings) printError(`Warning: ${warning}`);
  if (failed === rows) process.exitCode = exitCodes.failure;
}

export function addPredict(program: Command): void {
  withJson(withBest(withStore(program.command('predict'))))
    .description(
      'Apply a classifier or a regression to new data, which need no labels. Prints CSV with one row for each ' +
        'input row or image: its identifier, the prediction, and the probability of each class. A speech model transcribes recordings, with a row for each segment.',
    )
    .requiredOption(
      '-d, --data <path>',
      'table, image or recording, or a folder of them or of NumPy arrays; repeatable',
      collect,
    )
    .addOption(personalOption())
    .option(
      '--out <file>',
      'file to write; a transcript can be .srt, .vtt or .txt (default: standard output)',
    )
    .option(
      '--id <column>',
      'column to copy to the output; repeatable (default: the identifiers, or the row number)',
      collect,
    )
    .option('--field <name>', 'column that contains the text (default: as in training)')
    .addOption(confirmScaleOption())
    .option('--threads <count>', 'CPU threads', wholeNumber(1, 256), 1)
    .addHelpText(
      'after',
      `
Examples:
  murmur predict --store my-run --data new.csv --out risks.csv
  murmur predict --store my-run --data scans --best
  murmur predict --store my-run --data interview.mp3 --out interview.srt

A row that cannot be read gets no prediction, and the reason in "problem".`,
    )
    .action((options: Options) => untilInterrupted((signal) => runPredict(options, signal)));
}
