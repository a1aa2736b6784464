/** `murmur part found`: gets or makes the trunk, founds a part's run on it, and starts its peer. */
import { existsSync } from 'node:fs';
import { partPrefix } from '@murmuration/checkpoints';
import { removeTree } from '@murmuration/files';
import { checkCertificate } from '@murmuration/peer';
import { inheritStepsWithoutNoise, whyLocalPartIsUncovered } from '@murmuration/peer/internal';
import type { Trunk } from '@murmuration/protocol';
import { parseRunLink, partOperations, type RunConfig, settingsOf } from '@murmuration/run';
import { frozenBitsOf } from '../commands/init-options.ts';
import { whyPrivate } from '../commands/private-data.ts';
import { resolveModel, resolveModelOptions, trainingUse } from '../commands/resolve-model.ts';
import { runPeer } from '../commands/run-peer.ts';
import { tlsOf } from '../commands/tls-options.ts';
import { CliError } from '../errors.ts';
import { checkTensorboardFolder } from '../tensorboard/check-folder.ts';
import { withDownloads } from '../terminal/download-bars.ts';
import { withProgressBar } from '../terminal/progress-bar.ts';
import { orExit } from '../terminal/signals.ts';
import { checkHasData, sizeOf } from '../train/found-planned.ts';
import type { TrainOptions } from '../train/terms/train-options.ts';
import { type Typed, warnOfIgnored } from '../train/train.ts';
import { commandLine } from '../words/command-line.ts';
import { planPart } from './plan-part.ts';

export interface FoundPartOptions extends Omit<TrainOptions, 'name'> {
  readonly name?: string;
  readonly size?: number;
  readonly from?: string;
}

interface Following {
  readonly signal: AbortSignal;
  onProgress(share: number): void;
}

const badOption = (message: string): CliError => new CliError(message, { code: 'bad-option' });

const isLink = (text: string): boolean => /^\W*murmur(1|ation:)/i.test(text) && !existsSync(text);

async function newTrunk(model: string | undefined, typed: FoundPartOptions): Promise<Trunk> {
  const { foundTrunk, freezeTrunk } = await partOperations();
  const { store: directory, from = '', size, frozenBits, tokenizer } = await resolveModelOptions(typed);
  const chosen = { directory, frozenBits: frozenBits && frozenBitsOf[frozenBits] };
  const storing = (store: (following: Following) => Promise<Trunk>): Promise<Trunk> =>
    withProgressBar('storing the trunk', (onProgress) => orExit((signal) => store({ signal, onProgress })));
  if (model === undefined) return storing((following) => freezeTrunk(from, { ...chosen, ...following }));
  if (from)
    throw badOption(
      `Cannot combine --from and ${model}: a part fits only the trunk that it was trained with. Omit one of them.`,
    );
  const train = { kind: 'pattern', patterns: [`${partPrefix}*`] } as const;
  const { path: file, name } = await resolveModel(model, trainingUse({ ...typed, train }));
  sizeOf(file);
  return storing((following) =>
    foundTrunk({ ...chosen, ...following, file, name: name.slice(0, 64), partParameters: size, tokenizer }),
  );
}

async function trunkOf(model: string | undefined, options: FoundPartOptions, name: string): Promise<Trunk> {
  const { store: directory, from, mdns, size, frozenBits, tokenizer } = options;
  const { trunkForPart, hasParts } = await partOperations();
  const isKnown = await hasParts(directory);
  const isFile = model !== undefined && !isLink(model);
  if (isFile && isKnown)
    throw badOption(
      `${directory} has a model with parts already. Omit ${model} to add a part to that model, or pass another --store for a new one.`,
    );
  if (isFile || (from !== undefined && model === undefined && !isKnown)) return newTrunk(model, options);
  const [stray] =
    Object.entries({ '--size': size, '--frozen-bits': frozenBits, '--tokenizer': tokenizer }).find(
      ([, value]) => value,
    ) ?? [];
  if (stray)
    throw badOption(`Cannot use ${stray} here: the model's first part has chosen it for all. Omit it.`);
  if (model === undefined && !isKnown)
    throw badOption(
      `There is no part to resume in ${directory}. To create one, pass a model's link, or an open model as the trunk: ` +
        commandLine([
          'part',
          'found',
          'HuggingFaceTB/SmolLM2-135M-Instruct',
          '--name',
          name,
          '--data',
          'texts',
        ]),
    );
  const link = model === undefined ? undefined : parseRunLink(model);
  return withDownloads((onDownload) => trunkForPart({ directory, link, mdns, onDownload }, name));
}

function checkResumed(run: RunConfig, { store, name = run.name }: FoundPartOptions): void {
  if (!run.partOf || name !== run.name)
    throw badOption(
      `Cannot found ${name === run.name ? 'a part' : name} in ${store}: that directory has the ${run.partOf ? 'part' : 'run'} "${run.name}". ` +
        'Each part needs its own data directory: pass another --store.',
    );
}

/** The first weights of a part are public, and its card and offer claim the run's guarantee. */
async function checkCovered(from: string, options: FoundPartOptions): Promise<void> {
  const reason = (await whyPrivate(options)) && whyLocalPartIsUncovered(from, options.askPrivacy?.asked);
  if (reason)
    throw badOption(
      `Cannot begin a private part with the part in ${from}: ${reason}, and all peers would get its weights. ` +
        'Train it in a new run of `murmur train --parts` with the --privacy that you need, or pass a model instead of --from.',
    );
}

export async function foundPart(
  model: string | undefined,
  options: FoundPartOptions,
  typed: Typed,
): Promise<void> {
  const { store, name, from } = options;
  if (options.tensorboard) checkTensorboardFolder(options.tensorboard);
  const existing = await settingsOf(store).catch((error: { readonly code?: string }) => {
    if (error.code !== 'missing' && error.code !== 'no-store') throw error;
  });
  if (existing) {
    checkResumed(existing, options);
    warnOfIgnored(store, typed);
    return runPeer(options, undefined, { isNew: false });
  }
  if (name === undefined)
    throw badOption('The part needs a name. Pass --name with its language or field, such as --name wolof.');
  checkHasData(options);
  checkCertificate({ ...options, tls: tlsOf(options) });
  if (from !== undefined) await checkCovered(from, options);
  const hadDirectory = existsSync(store);
  let isFounded = false;
  try {
    await planPart(await trunkOf(model, options, name), { ...options, name }, typed.command);
    if (from !== undefined) inheritStepsWithoutNoise(from, store);
    isFounded = true;
    await runPeer(options, undefined, { isNew: true });
  } catch (error) {
    // The remedy is a part with other data or settings, and this one has trained nothing.
    if (!hadDirectory && (!isFounded || (error as { code?: string }).code === 'too-little-text'))
      removeTree(store);
    throw error;
  }
}
