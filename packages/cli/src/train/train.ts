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
import { foundSupervised } from './supervised/found-supervised.ts';
import { taskOf } from './supervised/tasks.ts';
import { givenOf, type TrainOptions } from './terms/train-options.ts';

interface Typed {
  readonly command: Command;
  /** The options for a new run that were given. */
  readonly settings: readonly Option[];
}

const nameLengthMax = 64;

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
  if (typed.settings.length > 0)
    printError(
      `Warning: ignoring ${typed.settings.map(({ long }) => long).join(', ')}: the run in ${store} keeps the settings it was created with. Pass another --store to create a new run.`,
    );
}

async function foundNew(model: string | undefined, typedOptions: TrainOptions, typed: Typed): Promise<void> {
  const options = { ...typedOptions, ...(model && { name: nameOfRun(model, typedOptions, typed) }) };
  const task = await taskOf(model, options, givenOf(options, typed.command));
  if (task) return foundSupervised(task, options, typed.command);
  if (model !== undefined) return foundPlanned(model, options, typed.command);
  throw new CliError(
    `There is no run to resume in ${options.store}. Name a model to start one: ` +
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
