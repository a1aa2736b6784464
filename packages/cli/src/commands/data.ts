import type { CountedRows, DescribedClips } from '@murmuration/datasets';
import type { DocumentsReport } from '@murmuration/documents';
import type { Guarantee } from '@murmuration/privacy';
import {
  type DescribedTexts,
  describeRecordings,
  describeRows,
  describeTable,
  describeTexts,
  savedData,
} from '@murmuration/run';
import { counted, exitCodes, formatBytes, formatCount } from '@murmuration/system/command';
import { type Command, Option } from 'commander';
import { defaultStore } from '../default-store.ts';
import { createProgressLine } from '../terminal/live-view.ts';
import { downloadModels } from '../terminal/preparation-view.ts';
import { formatTable } from '../terminal/table.ts';
import { sayWrapped } from '../terminal/wrap-line.ts';
import { findingsInWords } from '../words/findings-in-words.ts';
import { readingLine } from '../words/progress-in-words.ts';
import { unitsInWords } from '../words/samples-in-words.ts';
import { clipsInWords } from '../words/speech-in-words.ts';
import { quotingParts, studyParts } from '../words/study-in-words.ts';
import { printable } from '../words/text-width.ts';
import { type DataOptions, dataSettingsIn, guaranteeOf, withDataOptions, withJson } from './options.ts';
import { printPassages, printTurns } from './print-passages.ts';
import { classNames } from './setting-parsers.ts';

interface ShowOptions extends DataOptions {
  readonly json: boolean;
  readonly passages?: boolean;
  readonly store?: string;
  readonly tokenizer?: string;
  readonly label?: string;
  readonly duration?: string;
  readonly classes?: readonly string[];
  readonly schema?: string;
  readonly privacy?: Guarantee;
}

export function addData(program: Command): void {
  const data = program
    .command('data')
    .description('Inspect training data before a peer trains on it.')
    .addHelpText(
      'after',
      `
Example:
  murmur data show ~/texts`,
    );
  const show = withJson(data.command('show'))
    .argument(
      '[paths...]',
      'files, folders, or glob patterns such as "texts/*.md" (default: the data of the peer in --store)',
    )
    .summary('list the files that would be read or skipped, and count tokens')
    .description(
      'Show what a peer would train on: formats, token counts, every file that is read, the files that are ' +
        'skipped and why, and where credentials, hidden text and personal data were found. Of recordings it counts the clips.',
    )
    .addOption(
      new Option('--passages', 'list every passage that --memorize could teach, with its titles').conflicts([
        'label',
        'schema',
      ]),
    )
    .option(
      '-s, --store <directory>',
      'count with the tokenizer of the run in this data directory (default: one token per byte)',
    )
    .addOption(
      new Option(
        '--tokenizer <path>',
        'count with this tokenizer: a tokenizer.json, a model folder or a Hugging Face name',
      ).conflicts('store'),
    )
    .addOption(
      new Option(
        '--label <column>',
        'read a table with this column to predict, and print its schema',
      ).conflicts('store'),
    )
    .addOption(
      new Option('--duration <column>', 'time to the event in --label, or to censoring').conflicts('store'),
    )
    .addOption(
      new Option('--classes <names>', 'classes of --label, separated by commas')
        .argParser(classNames)
        .conflicts('store'),
    )
    .addOption(
      new Option('--schema <file>', 'check a table against this schema or example table').conflicts('store'),
    );
  withDataOptions(show)
    .option(
      '--privacy <guarantee>',
      'count records and privacy units as `murmur start` does; also for a folder of NumPy arrays or images',
      guaranteeOf,
    )
    .addHelpText(
      'after',
      `
Examples:
  murmur data show ~/texts
  murmur data show ~/texts --store my-run
  murmur data show ~/notes --exclude drafts --passages
  murmur data show answers.csv --field answer
  murmur data show tickets.csv --prompt-field text --answer-field category
  murmur data show result.json --speaker 'Ada Miller'
  murmur data show notes.csv --privacy epsilon=8,unit=patient
  murmur data show recordings
  murmur data show cohort.xlsx --label outcome > schema.toml

The exit code is 1 if there is nothing to train on, or if a peer would reject
the data.`,
    )
    .action(async (paths: string[], options: ShowOptions) => {
      if (paths.length > 0) return showData(paths, options);
      const { store = defaultStore, tokenizer, label, duration, classes, schema } = options;
      const saved = await savedData(store, dataSettingsIn(options));
      if (saved.paths.length === 0 || (tokenizer ?? label ?? duration ?? classes ?? schema))
        show.error(
          "error: missing required argument 'paths'. Name the data, or the --store of a peer that has some.",
        );
      await showData(saved.paths, { ...options, ...saved.settings, store });
    });
}

async function showData(
  paths: readonly string[],
  { json, store, privacy, label, duration, classes, schema, ...how }: ShowOptions,
): Promise<void> {
  const source = { paths, directory: store, unit: privacy?.unit };
  const isText = (label ?? schema ?? how.tokenizer ?? how.passages ?? privacy) !== undefined;
  const recordings = isText
    ? undefined
    : await describeRecordings(paths, { directory: store, field: how.field });
  if (recordings) return showRecordings(recordings, json);
  const table = await describeTable({ ...source, ...dataSettingsIn(how), label, duration, classes, schema });
  if (table) {
    if (json) console.log(JSON.stringify(table));
    else (await import('./print-table.ts')).printTable(table);
    if (table.refusal !== undefined) process.exitCode = exitCodes.failure;
    return;
  }
  const rows = await describeRows({ ...source, ...dataSettingsIn(how) });
  if (rows) {
    if (json) console.log(JSON.stringify(rows));
    else printRows(rows);
    if (rows.unitCount.records === 0) process.exitCode = exitCodes.failure;
    return;
  }
  const resolved = await downloadModels(how);
  const view = createProgressLine(readingLine, !process.stderr.isTTY);
  const report = await describeTexts({
    ...source,
    ...resolved,
    ...dataSettingsIn(how),
    onProgress: view.show,
  }).finally(view.close);
  const { warnings, ...facts } = report;
  if (json) {
    console.log(JSON.stringify(facts));
    for (const warning of warnings) console.error(`Warning: ${printable(warning)}`);
  } else await print(report);
  if (report.documents === 0 || report.refusal !== undefined) process.exitCode = exitCodes.failure;
}

async function showRecordings(recordings: DescribedClips, json: boolean): Promise<void> {
  if (recordings.clips.length === 0) process.exitCode = exitCodes.failure;
  if (json) return console.log(JSON.stringify(recordings));
  for (const line of clipsInWords(recordings)) sayWrapped(printable(line));
  await printFiles(
    'Skipped',
    recordings.skipped.map(({ name, reason }) => ({ path: name, reason })),
  );
}

function printRows({ kind, count, unitCount, skipped }: CountedRows): void {
  console.log(kind === 'arrays' ? `arrays with ${counted(count, 'row')}` : counted(count, 'image'));
  sayWrapped(`\n${unitsInWords(unitCount)}`, 0);
  if (skipped) sayWrapped(`\nSkipped ${skipped.count}: ${printable(skipped.first)}`);
}

/** More files than this are counted by their reasons. */
const filesShown = 20;

async function printFiles(title: string, files: DocumentsReport['left']): Promise<void> {
  if (files.length === 0) return;
  console.log(`\n${title}:`);
  for (const { path, reason } of files.slice(0, filesShown)) sayWrapped(printable(`  ${path}: ${reason}`));
  const rest = files.slice(filesShown);
  if (rest.length === 0) return;
  const { countReasons } = await import('@murmuration/documents');
  sayWrapped(`  and ${rest.length} more, listed by --json: ${printable(countReasons(rest).join(', '))}`);
}

function printStudy(study: NonNullable<DescribedTexts['study']>): void {
  sayWrapped(`\nWith --memorize, ${quotingParts.join('; ')}.`, 0);
  sayWrapped(
    `\nStudy material: ${studyParts(study).join('; ')}. All are trained on, and validation uses new prompts. Samples:`,
    0,
  );
  for (const turns of study.samples) printTurns(turns);
}

function printTraining({
  training,
  warnings,
  refusal,
}: Pick<DescribedTexts, 'training' | 'warnings' | 'refusal'>): void {
  if (training && !training.study)
    sayWrapped(
      `\nOne epoch: ${counted(training.samples, 'training sample')}, ${formatCount(training.tokens)} tokens`,
    );
  for (const warning of warnings) sayWrapped(`\nWarning: ${printable(warning)}`);
  if (refusal !== undefined) sayWrapped(`\nA peer would not start. ${printable(refusal)}`);
}

async function print({ formats, left, guesses, beginning, ...total }: DescribedTexts): Promise<void> {
  if (total.files === 0 && left.length === 0) {
    console.log('no files found');
    return;
  }
  const rows = Object.entries({ ...formats, total }).map(([name, amount]) => [
    name,
    String(amount.files),
    String(amount.documents),
    formatBytes(amount.bytes),
    formatCount(amount.tokens),
  ]);
  console.log(formatTable(['format', 'files', 'documents', 'size', 'tokens'], rows));
  if (total.unitCount) sayWrapped(`\n${unitsInWords(total.unitCount)}`, 0);
  if (total.read.length > 0) console.log('\nRead:');
  for (const path of total.read) console.log(`  ${printable(path)}`);
  printPassages(total);
  if (beginning !== '')
    sayWrapped(`\nThe first document begins:\n${beginning.trimEnd().replace(/^/gm, '  ')}`, 2, 2);
  if (total.study) printStudy(total.study);
  if (total.memorize === false)
    sayWrapped('\nWith --no-memorize, these files do not become study material.', 0);
  printTraining(total);
  await printFiles(
    'Encoding was guessed (if characters are wrong, save the file as UTF-8)',
    guesses.map(({ path, guess }) => ({ path, reason: guess })),
  );
  const { remediesFor, speakersInWords } = await import('@murmuration/documents');
  await printFiles(
    'Chat exports (--speaker chooses whose replies to train on)',
    (total.speakers ?? []).map((chat) => ({
      path: chat.path,
      reason: `training on "${chat.learned}"; speakers: ${speakersInWords(chat)}`,
    })),
  );
  await printFiles(
    'Translations, trained in both directions (--languages renames the languages)',
    (total.translations ?? []).map(({ path, languages }) => ({ path, reason: languages.join(', ') })),
  );
  await printFiles('Skipped', left);
  const notes = [...remediesFor(left), ...findingsInWords(total, Number.POSITIVE_INFINITY)];
  for (const note of notes) sayWrapped(`\n${note}`, 0);
  // A table without a code is unreadable as text.
  if (
    left.some(
      ({ path, code }) => code === 'no-text-field' || (!code && /\.(csv|tsv|parquet|xlsx)$/i.test(path)),
    )
  )
    sayWrapped('\nFor a table of numbers and categories, name the column to predict with --label COLUMN.', 0);
}
