import { classNamesOf, type FileSettings, frozenBytes, sampleKindOf } from '@murmuration/base';
import { askedInWords } from '@murmuration/protocol';
import { adapterOptions } from '@murmuration/recipe/presets';
import {
  type FoundedRun,
  formatRunWord,
  type InitializedRun,
  initRun,
  limitInWords,
  parseRunLink,
  type RunSettings,
} from '@murmuration/run';
import { commandLine, formatBytes } from '@murmuration/system/command';
import type { GroupCost } from '@murmuration/tokenizer';
import type { Command } from 'commander';
import { printError } from '../print-error.ts';
import { withPreparation } from '../terminal/preparation-view.ts';
import { advise } from '../words/advice.ts';
import { rulesInWords } from '../words/rules-in-words.ts';
import { classesInWords } from '../words/samples-in-words.ts';
import { printable } from '../words/text-width.ts';
import { type StoreOptions, wholeNumber, withFileOptions, withJson, withStore } from './options.ts';
import { initOptions, typedSettings } from './setting-options.ts';
import { tieText } from './training-options.ts';

interface InitOptions extends StoreOptions, FileSettings, Pick<RunSettings, 'name' | 'address'> {
  readonly pool?: number;
}

const adapterDefaultsText = `--learning-rate ${adapterOptions.learningRate}, --steps ${adapterOptions.steps}, --k ${adapterOptions.k}`;

export function addInit(program: Command): void {
  const command = withStore(program.command('init'));
  for (const option of initOptions()) command.addOption(option);
  withFileOptions(withJson(command).optionsGroup('Files of --texts:'))
    .optionsGroup('Public runs:')
    .option(
      '--pool <places>',
      'create a public run, and host this many volunteers; implies --strangers',
      wholeNumber(1, 1_024),
    )
    .description(
      'Create a run: write its settings to a new data directory and print its link. Without --model, ' +
        'the run trains a transformer from scratch. For fine-tuning with automatic settings, use `murmur ' +
        'train`.',
    )
    .addHelpText(
      'after',
      `
Examples:
  murmur init --store my-run --address /ip4/203.0.113.7/tcp/4150
  murmur start --store my-run --listen 4150 --data ~/texts
  murmur init --model HuggingFaceTB/SmolLM2-135M-Instruct --train lora
  murmur init --model gpt2/model.onnx --samples text --tokenizer gpt2 \\
    --loss cross-entropy --train lora:r=8,targets=c_attn
  murmur init --model ./Qwen3-30B-A3B   # for attached PyTorch jobs
  murmur init --model resnet18.onnx --loss cross-entropy --classes cat,dog
  murmur init --vocabulary 8192 --texts texts/fr --texts texts/hi
  murmur init --earned-after 0          # membership by invitation only
  murmur init --no-closed               # the run's id admits a peer
  murmur init --strangers               # tolerate untrusted peers
  murmur init --pool 64                 # a public run with volunteers
  murmur init --evaluation manners:95%  # gate releases on a prompt test

With --train lora the defaults are ${adapterDefaultsText}.
For a Hugging Face or GGUF model, LoRA also uses --batch 1 --accumulate 8 to
save memory, unless you pass either.

The settings determine the run id. \`murmur amend\` changes some of them later.`,
    )
    .action(init);
}

const row = (name: string, text: string | undefined): readonly string[] =>
  text === undefined ? [] : [`${name.padEnd(13)}${printable(text)}`];

/** What the run's own vocabulary makes of a language. */
const costRow = ({ name, tokensPerByte }: GroupCost, index: number): readonly string[] =>
  row(index === 0 ? 'tokens' : '', `${tokensPerByte.toFixed(3)} per byte of ${name}`);

type Run = FoundedRun['run'];

/** What the weights that do not train take on every peer's disk, and in its memory. */
function frozenText(frozen: NonNullable<Run['model']['frozen']>): string {
  const bytes = frozenBytes(frozen);
  const bits = Number(((8 * bytes) / frozen.values).toFixed(1));
  return `${frozen.values.toLocaleString('en')} weights in ${formatBytes(bytes)}, ${bits} bits each (--frozen-bits)`;
}

/** What everybody's work must promise. */
const privacyText = ({ asked }: NonNullable<Run['privacy']>): string =>
  `${asked ? `peers must train with ${askedInWords(asked)} or stronger` : 'optional: each peer declares its guarantee, if any'} (--privacy)`;

/** On what members measure the model. */
function evaluationText({ sets, every }: NonNullable<Run['evaluation']>): string {
  const named = sets.map((set) => {
    const limit = limitInWords(set);
    return `${set.name}${limit && ` (${limit})`}`;
  });
  return `${named.join(', ')}, every ${every} rounds`;
}

/** The founder's own peer must keep to it, too. */
const privacyWords = ({ privacy }: Run): readonly string[] =>
  privacy?.asked ? ['--privacy', askedInWords(privacy.asked)] : [];

/** Says what was founded, and what comes next. */
function print(
  { run, runId, peer, link, tied, costs = [] }: InitializedRun,
  { name, store, json, address = [] }: InitOptions,
): void {
  const { parameters } = run.initial;
  const classes = classNamesOf(run.data);
  if (json) {
    console.log(
      JSON.stringify({
        runId,
        link,
        peer,
        parameters,
        tied,
        ...(classes && { classes }),
        ...(run.model.frozen && {
          frozen: { values: run.model.frozen.values, bytes: frozenBytes(run.model.frozen) },
        }),
        ...(costs.length > 0 && { languages: costs }),
        ...(run.pools && { pools: run.pools }),
        ...(run.privacy && { privacy: run.privacy }),
        ...(run.evaluation && { evaluation: run.evaluation }),
      }),
    );
    return;
  }
  const parsed = parseRunLink(link);
  const lines = [
    row('run', `${name} (${parameters.toLocaleString('en')} parameters, ${run.rounds} rounds)`),
    row('frozen', run.model.frozen && frozenText(run.model.frozen)),
    row('classes', classes && classesInWords(classes)),
    row('privacy', run.privacy && privacyText(run.privacy)),
    row('rules', rulesInWords(run)),
    row('evaluation', run.evaluation && evaluationText(run.evaluation)),
    tied.map((tie) => printable(tieText(tie))),
    costs.flatMap(costRow),
    row('id', runId),
    (run.spares ?? []).flatMap((spare) =>
      row('spare key', `${spare}: keep its file offline, not on a machine that runs a peer`),
    ),
    row('this peer', peer),
    row('link', formatRunWord(parsed)),
    parsed.secret
      ? row('closed', 'the link contains the secret of the run: share it only with those who may join')
      : [],
    `\nNext: ${commandLine(['start', '--store', store, ...privacyWords(run)])} ${run.data.kind === 'own' ? '--trainer attach:' : '--data '}<${sampleKindOf(run.data).files}>`,
    address.length === 0
      ? 'The link above has no address. Once the peer runs, share that of `murmur link`.'
      : [],
  ];
  console.log(lines.flat().join('\n'));
}

/** What was typed, for another folder. */
function typedFor(store: string): readonly string[] {
  const words = process.argv.slice(2);
  const at = words.indexOf('--store');
  if (at >= 0) words.splice(at, 2);
  return [...words.filter((word) => !word.startsWith('--store=')), '--store', store];
}

/** Of two founders each is needed for every round. */
function warnOfTwo({ founders, spares, quorum }: Run, store: string): void {
  if (founders.length !== 2 || spares) return;
  const files = quorum === 'crash' ? ['spare.key'] : ['spare-1.key', 'spare-2.key'];
  const again = [...typedFor(`${store}-2`), ...files.flatMap((file) => ['--spare', file])];
  printError(
    `\nWarning: every round needs both founders, and there is no spare key. If one founder is permanently gone, this run ends and the other must create a new one. To create the run with a spare key instead:\n  ${commandLine(again)}`,
  );
}

function warnOfUnnamedClasses({ data }: Run, classCount: number | undefined): void {
  if (classCount === undefined || classNamesOf(data)) return;
  printError(
    `\nWarning: the run has no names for its ${classCount} classes, so each peer numbers its own labels, and peers with different names can train opposite labels. To prevent that, create the run with --classes NAME,NAME,… in the order of the model's output.`,
  );
}

async function init(options: InitOptions, command: Command): Promise<void> {
  const founded = await withPreparation((following) =>
    initRun({
      ...typedSettings(command),
      ...(options.pool && { pool: options.pool }),
      ...(options.exclude && { exclude: options.exclude }),
      ...(options.include && { include: options.include }),
      ...following,
      directory: options.store,
    }),
  ).catch(advise('store-exists', ' Pass --store with another data directory.'));
  print(founded, options);
  warnOfTwo(founded.run, options.store);
  warnOfUnnamedClasses(founded.run, founded.classCount);
}
