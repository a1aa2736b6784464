/** `murmur train`: founds a run in a new data directory, and starts its peer. */
import { existsSync } from 'node:fs';
import { modelNameOf } from '@murmuration/checkpoints';
import { removeTree } from '@murmuration/files';
import { checkCertificate } from '@murmuration/peer';
import { settingsOf } from '@murmuration/run';
import type { Command, Option } from 'commander';
import { runPeer } from '../commands/run-peer.ts';
import { tlsOf } from '../commands/tls-options.ts';
import { CliError } from '../errors.ts';
import { printError } from '../print-error.ts';
import { checkTensorboardFolder } from '../tensorboard/check-folder.ts';
import { commandLine } from '../words/command-line.ts';
import { foundPlanned } from './found-planned.ts';
import { foundFresh } from './fresh/found-fresh.ts';
import { foundSupervised } from './supervised/found-supervised.ts';
import { taskOf } from './supervised/tasks.ts';
import { givenOf, type TrainOptions } from './terms/train-options.ts';

export interface Typed {
  readonly command: Command;
  /** The options for a new run that were given. */
  readonly settings: readonly Option[];
}

const nameLengthMax = 64;
const transformerOptions: readonly string[] = ['width', 'layers', 'heads', 'parts', 'vocabulary', 'texts'];

const nameOfRun = (model: string, { name }: TrainOptions, { command }: Typed): string =>
  command.getOptionValueSource('name') === 'cli' ? name : modelNameOf(model).slice(0, nameLengthMax);

/** Absent where the directory has no run. */
const existingName = (store: string): Promise<string | undefined> =>
  settingsOf(store).then(
    ({ name }) => name,
    (error: { readonly code?: string }) => {
      if (error.code === 'missing' || error.code === 'no-store') return undefined;
      throw error;
    },
  );

function checkResumed(
  existing: string,
  model: string | undefined,
  options: TrainOptions,
  typed: Typed,
): void {
  const { store } = options;
  if (model !== undefined && nameOfRun(model, options, typed) !== existing)
    throw new CliError(
      `Cannot train ${model} in ${store}: that directory has the run "${existing}". Pass another --store for a new ` +
        `run, or resume this one with \`${commandLine(['train', '--store', store])}\`.`,
      { code: 'bad-option' },
    );
  warnOfIgnored(store, typed);
}

export function warnOfIgnored(store: string, typed: Typed): void {
  if (typed.settings.length > 0)
    printError(
      `Warning: ignoring ${typed.settings.map(({ long }) => long).join(', ')}: the run in ${store} keeps the settings it was created with. Pass another --store to create a new run.`,
    );
}

function refuseTransformerOptions({ settings }: Typed): void {
  const stray = settings.find((option) => transformerOptions.includes(option.attributeName()));
  if (stray)
    throw new CliError(
      `Cannot use ${stray.long} here: it describes a language model that is trained from scratch. Omit it, or pass only text with --data.`,
      { code: 'bad-option' },
    );
}

async function foundNew(model: string | undefined, typedOptions: TrainOptions, typed: Typed): Promise<void> {
  const options = { ...typedOptions, ...(model && { name: nameOfRun(model, typedOptions, typed) }) };
  const task = await taskOf(model, options, givenOf(options, typed.command));
  if (task || model !== undefined) refuseTransformerOptions(typed);
  if (task) return foundSupervised(task, options, typed.command);
  if (model !== undefined) return foundPlanned(model, options, typed.command);
  if (options.data || options.observer) return foundFresh(options, typed.command);
  throw new CliError(
    `There is no run to resume in ${options.store}. To start one, pass --data, and a model to fine-tune it: ` +
      commandLine(['train', 'HuggingFaceTB/SmolLM2-135M-Instruct', '--data', 'my-chats.jsonl']),
    { code: 'bad-option' },
  );
}

export async function train(model: string | undefined, options: TrainOptions, typed: Typed): Promise<void> {
  const { store } = options;
  // Before a download, and before a run is created.
  if (options.tensorboard) checkTensorboardFolder(options.tensorboard);
  const hadDirectory = existsSync(store);
  const existing = await existingName(store);
  if (existing === undefined) checkCertificate({ ...options, tls: tlsOf(options) });
  if (existing !== undefined) checkResumed(existing, model, options, typed);
  else await foundNew(model, options, typed);
  await runPeer(options, undefined, { isNew: existing === undefined }).catch(
    (error: { readonly code?: string }) => {
      // The remedy is a run with other settings, and this one has trained nothing.
      if (!hadDirectory && error.code === 'too-little-text') removeTree(store);
      throw error;
    },
  );
}
