import {
  type EvaluatedData,
  type EvaluatedSet,
  type EvaluateOptions,
  evaluate,
  evaluateSets,
  limitInWords,
  type SetProgress,
  valueInWords,
} from '@murmuration/run';
import { type Command, Option } from 'commander';
import { CliError } from '../errors.ts';
import { formatTable } from '../terminal/table.ts';
import { printable } from '../terminal/text-width.ts';
import { createTimedLine } from '../terminal/timed-line.ts';
import { counted } from '../words/format.ts';
import {
  collect,
  fieldOption,
  speakerOption,
  wholeNumber,
  withBest,
  withJson,
  withStore,
} from './options.ts';
import { resolveModel } from './resolve-model.ts';

interface EvalOptions {
  readonly store: string;
  readonly json: boolean;
  readonly model?: string;
  readonly best: boolean;
  readonly data?: string[];
  readonly evaluation?: string[];
  readonly field?: string;
  readonly speaker?: string;
  readonly all?: boolean;
  readonly heldOut?: boolean;
  readonly threads: number;
}

function inWords({ data, loss, bitsPerByte, part, measured, unit, skipped }: EvaluatedData): string {
  const value =
    bitsPerByte === undefined ? `loss ${loss.toFixed(4)}` : `${bitsPerByte.toFixed(3)} bits per byte`;
  const what = part === 'all' ? `all of ${data}` : `the held-out part of ${data}`;
  const left = skipped ? `; ${skipped.count} left out: ${skipped.first}` : '';
  return `${value} on ${what} (${measured.toLocaleString('en')} ${unit})${left}`;
}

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
  return formatTable(['set', 'result', 'of', 'limit'].slice(0, columns), rows, [
    'left',
    'right',
    'right',
    'left',
  ]);
}

const progressInWords = ({ name, number, count, share }: SetProgress): string =>
  `measuring ${printable(name)}, set ${number} of ${count}${share > 0 ? `, ${Math.floor(100 * share)} % done` : ''}`;

export function addEval(program: Command): void {
  withJson(withBest(withStore(program.command('eval'))))
    .description(
      'measure the common model: bits per byte of text, the loss of other samples (lower is better), answers to questions',
    )
    .option(
      '--model <file>',
      'a model of text instead of the folder of a peer: a Hugging Face name or folder, a GGUF file, an exported ONNX file',
    )
    .option(
      '-d, --data <path>',
      'text file or folder, or a folder of pictures or arrays; may be repeated: one result each',
      collect,
    )
    .option(
      '--evaluation <file>',
      'questions with choices, or prompts with patterns; fluency and manners come with murmur; may be repeated (default: ' +
        'the sets of the run, unless there is --data)',
      collect,
    )
    .addOption(fieldOption())
    .addOption(speakerOption())
    .option('--all', 'all of the data (the default, but for what this peer trains on)')
    .addOption(
      new Option(
        '--held-out',
        'only the part that no peer of the run trains on (the default for what this peer trains on)',
      ).conflicts(['all', 'model']),
    )
    .option('--threads <count>', 'threads', wholeNumber(1, 256), 1)
    .addHelpText(
      'after',
      `
Example:
  murmur eval --store my-run --data texts/fr --data texts/hi
  murmur eval --store my-run --evaluation fluency --evaluation arc.jsonl

To compare models, measure them on data that none of them was trained on.`,
    )
    .action(
      async ({ store, json, model, best, data, evaluation, all, heldOut, threads, ...how }: EvalOptions) => {
        const reading = {
          ...(how.field && { field: how.field }),
          ...(how.speaker && { speaker: how.speaker }),
        };
        if (model && !data && !evaluation)
          throw new CliError('expected --data or --evaluation beside --model', { code: 'bad-option' });
        const part: EvaluateOptions['part'] = all ? 'all' : heldOut ? 'held-out' : undefined;
        const place = model
          ? { file: (await resolveModel(model, { kind: 'evaluation' })).path }
          : { directory: store, best, threads };
        const line = createTimedLine('measuring');
        const tell = (result: unknown): void => line.giveWay(() => console.log(JSON.stringify(result)));
        try {
          if (data)
            await evaluate({ ...place, data, ...reading, ...(part && { part }) }, (result) => {
              if (json) tell(result);
              else line.giveWay(() => console.log(inWords(result)));
            });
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
      },
    );
}
