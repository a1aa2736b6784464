import { textSettingsOf } from '@murmuration/base';
import { baselineWarning } from '@murmuration/base/metrics';
import {
  bagOfWordsWarnings,
  type EvaluatedData,
  type EvaluatedSet,
  type EvaluateOptions,
  evaluate,
  evaluateAllSites,
  evaluateSets,
  limitInWords,
  outcomeWarnings,
  partOperations,
  type SetProgress,
  valueInWords,
} from '@murmuration/run';
import { badOption, counted } from '@murmuration/system/command';
import { type Command, Option } from 'commander';
import { allSitesView } from '../terminal/all-sites-view.ts';
import { metricsParagraphs } from '../terminal/metrics-view.ts';
import { downloadModels } from '../terminal/preparation-view.ts';
import { formatTable } from '../terminal/table.ts';
import { createTimedLine, type TimedLine } from '../terminal/timed-line.ts';
import { wrapLine } from '../terminal/wrap-line.ts';
import { partInWords } from '../words/edition-in-words.ts';
import { type Figures, ownOutcomeRows } from '../words/own-outcome-in-words.ts';
import { remarksInWords } from '../words/samples-in-words.ts';
import { speechParagraphs } from '../words/speech-in-words.ts';
import { printable } from '../words/text-width.ts';
import { warningsInWords } from '../words/warnings-in-words.ts';
import type { ModelOptions } from './newest-model.ts';
import {
  collect,
  type DataOptions,
  dataSettingsIn,
  partOption,
  type StoreOptions,
  wholeNumber,
  withBest,
  withClassMapOptions,
  withFileOptions,
  withJson,
  withStore,
  withTextOptions,
} from './options.ts';
import { havePersonal, personalOption } from './personal-option.ts';
import { warnOfStatistics } from './warn-of-statistics.ts';

interface EvalOptions extends StoreOptions, ModelOptions, DataOptions {
  readonly data?: string[];
  readonly evaluation?: string[];
  readonly report?: string;
  readonly all?: boolean;
  readonly allSites?: boolean;
  readonly heldOut?: boolean;
  readonly examples?: number;
  readonly threads: number;
}

function inWords({ data, loss, bitsPerByte, part, measured, unit, skipped, recall }: EvaluatedData): string {
  const value =
    bitsPerByte === undefined ? `loss ${loss.toFixed(4)}` : `${bitsPerByte.toFixed(3)} bits per byte`;
  const heldOut = recall === undefined ? 'the validation split of' : 'new prompts for the trained facts of';
  const what = `${part === 'all' ? 'all of' : heldOut} ${data}`;
  const left = skipped ? `; ${skipped.count} skipped: ${skipped.first}` : '';
  return `${value} on ${what} (${measured.toLocaleString('en')} ${unit})${left}`;
}

const trainedOn =
  'The model was trained on this text, so these figures include memorization. For the gain, pass a test file.';

function outcomeParagraphs(result: EvaluatedData): readonly string[] {
  const {
    recall,
    recallBefore,
    kept,
    unit,
    bitsPerByte = 0,
    bitsPerByteBefore: before,
    bytes,
    answers,
    recitation,
    bagOfWords,
  } = result;
  const outcome: Figures = {
    ...(before !== undefined && { gain: { bitsPerByte, before, bytes } }),
    ...(answers && { answers }),
    ...(recitation && { recitation }),
    ...(bagOfWords && { bagOfWords }),
    ...(recall !== undefined && { recall: { share: recall, before: recallBefore ?? 0 } }),
    ...(kept !== undefined && { kept: { share: kept } }),
  };
  return [
    ...(recitation && result.part === 'all' ? [trainedOn] : []),
    ...ownOutcomeRows(outcome, result.part === 'held-out').map((row) => row.join(': ')),
    ...warningsInWords([...outcomeWarnings(outcome, false), ...bagOfWordsWarnings(bagOfWords)], unit),
  ];
}

const wrapped = (text: string): string =>
  process.stdout.isTTY ? wrapLine(text, process.stdout.columns || 80, 2).join('\n') : text;

const itemNames = { text: 'text', choices: 'question', prompts: 'prompt' } as const;

/** The table then fits into 80 columns. */
const nameLettersMax = 26;

const shortened = (name: string): string =>
  name.length > nameLettersMax ? `…${name.slice(1 - nameLettersMax)}` : name;

/** Only runs have limits. */
function setTable(results: readonly EvaluatedSet[]): string {
  const columns = results.some(({ limit }) => limit) ? 4 : 3;
  const rows = results.map((result) => [
    shortened(result.name),
    valueInWords(result),
    `${counted(result.items, itemNames[result.kind])}`,
    limitInWords(result),
  ]);
  return formatTable(['set', 'result', 'size', 'limit'].slice(0, columns), rows, [
    'left',
    'right',
    'right',
    'left',
  ]);
}

const progressInWords = ({ name, number, count, share }: SetProgress): string =>
  `evaluating ${printable(name)}, set ${number} of ${count}${share > 0 ? `, ${Math.floor(100 * share)} % done` : ''}`;

/** In a model with parts, the one for each of the data; nothing for any other model. */
async function partsFor(options: EvalOptions, line: TimedLine): Promise<readonly string[]> {
  const { store: directory, model, best, part, data = [], threads, exclude, include } = options;
  if (model || best || options.personal || options.round !== undefined) return [];
  const { chooseParts, downloadPart, hasParts } = await partOperations();
  const onDownload = (what: string, share: number): void =>
    line.show(`downloading ${what}, ${Math.floor(100 * share)} %`);
  if (part !== undefined)
    return downloadPart({ directory, onDownload }, part).then(() => data.map(() => part));
  if (data.length === 0 || !(await hasParts(directory))) return [];
  const onPart = (name: string): void => line.show(`trying ${partInWords({ part: name })}`);
  return chooseParts({
    ...textSettingsOf(options),
    exclude,
    include,
    directory,
    data,
    threads,
    onDownload,
    onPart,
  }).finally(() => line.show('evaluating'));
}

async function showAllSites({ store: directory, report, json }: EvalOptions): Promise<void> {
  const results = await evaluateAllSites({ directory, report });
  console.log(json ? JSON.stringify(results) : allSitesView(results));
  if (report && !json) console.log(`\nwrote ${printable(report)}`);
}

async function checkPatterns({ data, evaluation, exclude, include }: EvalOptions): Promise<void> {
  if (!(exclude ?? include)) return;
  if (!data || evaluation)
    throw badOption('--exclude and --include apply only to --data. Pass that, and omit --evaluation.');
  const { findTexts } = await import('@murmuration/documents');
  for (const warning of findTexts(data, { exclude, include, isEvaluationSet: true }).warnings)
    console.error(`Warning: ${printable(warning)}`);
}

async function runEval(options: EvalOptions): Promise<void> {
  const { store, json, model, best, round, personal, data, evaluation, report, threads } = options;
  if (model && !data && !evaluation) throw badOption('--model requires --data or --evaluation.');
  if (report !== undefined && !data) throw badOption('--report requires --data or --all-sites.');
  await checkPatterns(options);
  const part: EvaluateOptions['part'] = options.all ? 'all' : options.heldOut ? 'held-out' : undefined;
  const place = model
    ? { file: (await downloadModels({ model })).model }
    : {
        directory: store,
        best,
        round,
        personal,
        modelPart: options.part,
        threads,
        report,
        classMap: dataSettingsIn(options).classMap,
      };
  if (!model) await warnOfStatistics(store);
  await havePersonal({ store, personal });
  const line = createTimedLine('evaluating');
  const tell = (result: unknown): void => line.giveWay(() => console.log(JSON.stringify(result)));
  const measure = (
    paths: readonly string[],
    chosen: { readonly modelPart?: string } = {},
  ): Promise<unknown> =>
    evaluate(
      {
        ...place,
        ...chosen,
        data: paths,
        examples: options.examples,
        ...textSettingsOf(options),
        exclude: options.exclude,
        include: options.include,
        ...(part && { part }),
      },
      (result) => {
        if (json) return tell({ ...result, ...chosen });
        const warning = baselineWarning(result);
        const by = chosen.modelPart === undefined ? '' : `, with ${partInWords({ part: chosen.modelPart })}`;
        line.giveWay(() =>
          console.log(
            [
              wrapped(inWords(result) + by),
              ...metricsParagraphs(result),
              ...speechParagraphs(result).map(wrapped),
              ...(warning ? [wrapped(warning)] : []),
              ...outcomeParagraphs(result).map(wrapped),
              ...remarksInWords(result).map((remark) => wrapped(printable(remark))),
            ].join('\n\n'),
          ),
        );
      },
    );
  try {
    const parts = await partsFor(options, line);
    for (const [index, name] of parts.entries())
      await measure(data?.slice(index, index + 1) ?? [], { modelPart: name });
    if (data && parts.length === 0) await measure(data);
    if (report && !json) line.giveWay(() => console.log(`\nwrote ${printable(report)}`));
    if (data && !evaluation) return;
    const sets = await evaluateSets(
      {
        ...place,
        ...(evaluation && { sets: evaluation }),
        onProgress: (progress) => line.show(progressInWords(progress)),
      },
      json ? tell : undefined,
    );
    if (!json) line.giveWay(() => console.log(setTable(sets)));
  } finally {
    line.close();
  }
}

export function addEval(program: Command): void {
  const command = withJson(withBest(withStore(program.command('eval'))))
    .description(
      'Evaluate the shared model: bits per byte on text, loss on other data (lower is better for both), ' +
        'and scores on multiple-choice benchmarks and prompt tests. A classifier also gets accuracy, F1, AUC ' +
        'and a confusion matrix, and a regression RMSE, MAE and R². Both get calibration and confidence intervals, ' +
        'and a table the permutation importance of its columns. A fine-tuned language model gets its gain over the base ' +
        'model, exact match and chrF of generated answers, and how much of your training text it recites. A speech model gets character and word error rates.',
    )
    .option(
      '--model <file>',
      'evaluate this language model instead: a Hugging Face name or folder, a GGUF file, or an exported ' +
        'ONNX file',
    )
    .addOption(personalOption())
    .addOption(partOption("for --data the one that fits it best, for --evaluation this peer's own"))
    .option(
      '-d, --data <path>',
      'table, text file or folder, or a folder of images, recordings or NumPy arrays; repeatable, with one result each',
      collect,
    )
    .option(
      '--evaluation <file>',
      'evaluation set: a file of multiple-choice questions or prompt tests, or the built-in fluency or ' +
        "manners; repeatable (default without --data: the run's sets)",
      collect,
    );
  withClassMapOptions(withFileOptions(withTextOptions(command)))
    .option('--all', "evaluate on all of the data (default, except for this peer's training data)")
    .addOption(
      new Option(
        '--held-out',
        "evaluate on the validation split only (default for this peer's training data)",
      ).conflicts(['all', 'model']),
    )
    .addOption(
      new Option(
        '--report <file>',
        'also write an offline HTML page with the cohort, metrics, ROC and calibration curves, and importances',
      ).conflicts(['model', 'evaluation']),
    )
    .addOption(
      new Option(
        '--all-sites',
        "show the results of secure aggregation: all sites' cohort, regression and validation metrics",
      ).conflicts([
        'data',
        'model',
        'evaluation',
        'best',
        'part',
        'all',
        'heldOut',
        'mapClass',
        'exclude',
        'include',
      ]),
    )
    .option(
      '--examples <count>',
      'conversations to answer, and passages to test for recitation; 0 also skips the base model (default: 64; of clips to transcribe, 1024)',
      wholeNumber(0, 1_024),
    )
    .option('--threads <count>', 'CPU threads', wholeNumber(1, 256), 1)
    .addHelpText(
      'after',
      `
Examples:
  murmur eval --store my-run --data texts/fr --data texts/hi
  murmur eval --store my-run --data test.csv --report study.html
  murmur eval --store my-run --all-sites --report study.html
  murmur eval --store my-run --evaluation fluency --evaluation arc.jsonl

To compare models, evaluate them on data that none of them was trained on.`,
    )
    .action((options: EvalOptions) => (options.allSites ? showAllSites : runEval)(options));
}
