import { join } from 'node:path';
import { pixelRangeInWords, pixelRangeOf } from '@murmuration/base';
import {
  checkMayExport,
  exportModel,
  nextStepsInWords,
  nextStepsOf,
  partOperations,
  type SavedModel,
  type SaveModelOptions,
  type StateEvaluation,
  saveModel,
  settingsOf,
} from '@murmuration/run';
import { badOption, untilInterrupted } from '@murmuration/system/command';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { withDownloads } from '../terminal/preparation-view.ts';
import { whileSaying } from '../terminal/timed-line.ts';
import { sayWrapped } from '../terminal/wrap-line.ts';
import type { ModelOptions } from './newest-model.ts';
import { partOption, type StoreOptions, withBest, withJson, withStore } from './options.ts';
import { havePersonal, personalOption, withConsent } from './personal-option.ts';
import { warnOfStatistics } from './warn-of-statistics.ts';

const storages = ['float32', 'bfloat16', 'float16', 'q8_0'] as const;

interface ExportCommandOptions extends StoreOptions, ModelOptions {
  readonly release: boolean;
  readonly merge: boolean;
  readonly adapter: boolean;
  readonly onnx: boolean;
  readonly ollama: boolean;
  readonly dtype?: (typeof storages)[number];
}

/** Such as q4_k_m and iq4_xs. */
const quantizationPattern = /^i?q[1-6]_\w+$/i;

function dtypeOption(): Option {
  const option = new Option(
    '--dtype <name>',
    'data type of the weights (default: float32, or float16 for GGUF)',
  ).choices(storages);
  const parseChoice = option.parseArg;
  return option.argParser((name: string) => {
    if (!quantizationPattern.test(name)) return parseChoice?.(name, undefined);
    throw new InvalidArgumentError(
      `Only llama.cpp quantizes to ${name}. Export model.gguf without --dtype, then run: ` +
        `llama-quantize model.gguf model-${name.toLowerCase()}.gguf ${name.toUpperCase()}`,
    );
  });
}

export function addExport(program: Command): void {
  withJson(withConsent(withBest(withStore(program.command('export'))).addOption(personalOption())))
    .argument('[path]', 'output folder, or a file that ends in .onnx or .gguf', 'model.onnx')
    .description(
      'Export the shared model as a Hugging Face folder (safetensors), PEFT LoRA adapters, a GGUF file, ' +
        'a folder for Ollama, or ONNX.',
    )
    .option('--release', 'export the latest release instead of the latest round', false)
    .addOption(partOption("this peer's own"))
    .option(
      '--adapter',
      'export only the LoRA adapters (--train lora), as a PEFT folder or a GGUF file',
      false,
    )
    .option('--onnx', 'export a folder for transformers.js and onnxruntime-genai', false)
    .option('--ollama', 'export a folder with a GGUF file and a Modelfile for Ollama', false)
    .addOption(dtypeOption())
    .option(
      '--merge',
      'merge LoRA adapters into the weights of an ONNX file; in a model folder they are always merged',
      false,
    )
    .addHelpText(
      'after',
      `
Examples:
  murmur export our-model              # transformers, Hugging Face Hub
  murmur export our-adapter --adapter  # PEFT
  murmur export our-model --onnx       # transformers.js, onnxruntime-genai
  murmur export our-model --ollama     # Ollama
  murmur export model.gguf             # llama.cpp
  murmur export lora.gguf --adapter    # llama.cpp --lora
  murmur export model.onnx             # onnxruntime, murmur generate --model

Works while the peer is running.`,
    )
    .action(runExport);
}

/** Downloads the part that is named. A directory that trains no part must name one. */
async function havePart({ store: directory, part }: ExportCommandOptions): Promise<void> {
  const hasRun = await settingsOf(directory).then(Boolean, () => false);
  if (part === undefined && hasRun) return;
  const { downloadPart, hasParts } = await partOperations();
  if (part !== undefined) await withDownloads((onDownload) => downloadPart({ directory, onDownload }, part));
  else if (await hasParts(directory))
    throw badOption(
      'An export contains the trunk and one part. Pass --part with a name from `murmur part list`.',
    );
}

const stateOf = ({ store, best, round, release, part, personal, allowUnprotected }: ExportCommandOptions) =>
  ({ directory: store, best, round, release, modelPart: part, personal, allowUnprotected }) as const;

async function runExport(path: string, options: ExportCommandOptions): Promise<void> {
  if (options.best && options.release)
    throw badOption('Cannot combine --best and --release. Pass only one of them.');
  await havePart(options);
  if (options.personal) {
    // A refusal comes before minutes of training.
    await checkMayExport(options.store, path, options);
    await havePersonal(options);
  }
  if (/\.onnx$/i.test(path)) return exportFile(path, options);
  await untilInterrupted(async (signal) => {
    const kind = kindOf(path, options);
    const saved = await whileSaying(`writing ${path}`, () =>
      saveModel({ ...stateOf(options), path, kind, storage: options.dtype, signal }),
    );
    if (options.json) console.log(JSON.stringify(saved));
    else for (const line of savedInWords(saved)) sayWrapped(line, 0);
    const steps = nextStepsOf(kind, path, saved.name);
    if (steps && !options.json) console.log(nextStepsInWords(steps));
    const run =
      options.json || kind !== 'transformers'
        ? undefined
        : await settingsOf(options.store).catch(() => undefined);
    if (run?.data.kind === 'speech')
      console.log(
        `For whisper.cpp:\n  whisper-cli -m ${join(path, 'ggml-model.bin')} -l ${run.data.language} -f interview.wav`,
      );
  });
}

function kindOf(
  path: string,
  { adapter, onnx, ollama, dtype }: ExportCommandOptions,
): SaveModelOptions['kind'] {
  const isFile = /\.gguf$/i.test(path);
  const chosen = [
    ...(isFile ? [path] : []),
    ...(onnx ? ['--onnx'] : []),
    ...(ollama ? ['--ollama'] : []),
    ...(adapter && !isFile ? ['--adapter'] : []),
    ...(onnx && dtype !== undefined ? ['--dtype'] : []),
  ];
  if (chosen.length > 1) throw badOption(`Cannot combine ${chosen.join(' and ')}. Pass only one of them.`);
  if (isFile) return adapter ? 'gguf-adapter' : 'gguf';
  if (ollama) return 'ollama';
  if (onnx) return 'onnx';
  return adapter ? 'peft' : 'transformers';
}

const whose = (isPersonal?: boolean): string => (isPersonal ? 'your personal' : 'the');

const savedInWords = ({
  path,
  name,
  holds,
  round,
  rounds,
  evaluation,
  personal,
}: SavedModel): readonly string[] => [
  holds && !personal
    ? `wrote ${path}: a dense model of ${holds === 'trunk' ? 'the trunk alone' : `the trunk and the part ${name} after round ${round}`}`
    : `wrote ${path}: ${whose(personal)} model after round ${round} of ${rounds}`,
  ...(evaluation ? [releaseInWords(evaluation)] : []),
];

/** Nobody is to take any state for one that founders have looked at. */
function releaseInWords({ release, newestRelease }: StateEvaluation): string {
  if (release) return 'This model is a release: the founders have signed it with its evaluation results.';
  const other =
    newestRelease === null ? '' : ` Pass --release to export the release of round ${newestRelease}.`;
  return `This model is not a release: the founders have not signed it.${other}`;
}

async function exportFile(file: string, options: ExportCommandOptions): Promise<void> {
  const { store, json, merge, part, personal } = options;
  const stray = (['adapter', 'onnx', 'ollama', 'dtype'] as const).find((name) => options[name]);
  if (stray)
    throw badOption(`Cannot use --${stray} with the ONNX file ${file}. Name an output folder instead.`);
  const { round, evaluation, keptCard, ...others } = await whileSaying(`writing ${file}`, () =>
    exportModel({ ...stateOf(options), file, merge }),
  );
  await warnOfStatistics(store);
  if (json) {
    console.log(JSON.stringify({ file, ...others, keptCard, round, evaluation }));
    return;
  }
  console.log(
    `wrote ${[file, ...Object.values(others)].join(' and ')}: ${whose(personal)} model after round ${round}`,
  );
  const range = part === undefined && pixelRangeOf((await settingsOf(store)).data);
  if (range) sayWrapped(pixelRangeInWords(range), 0);
  if (keptCard)
    sayWrapped(
      `No model card was written: ${keptCard} exists and is not an unedited card. Move it and export again.`,
      0,
    );
  if (evaluation) sayWrapped(releaseInWords(evaluation), 0);
}
