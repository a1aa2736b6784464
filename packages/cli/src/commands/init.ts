import { classNamesOf, frozenBytes, publicKeyOf, sampleKindOf } from '@murmuration/base';
import { askedInWords } from '@murmuration/protocol';
import {
  type FoundedRun,
  type FoundOptions,
  formatRunWord,
  found,
  limitInWords,
  parseRunLink,
  type RunModel,
  setsToFoundWith,
  spareIn,
} from '@murmuration/run';
import type { GroupCost } from '@murmuration/tokenizer';
import type { Command } from 'commander';
import { CliError } from '../errors.ts';
import { printError } from '../print-error.ts';
import { withProgressBar } from '../terminal/progress-bar.ts';
import { orExit } from '../terminal/signals.ts';
import { printable } from '../terminal/text-width.ts';
import { advise } from '../words/advice.ts';
import { commandLine } from '../words/command-line.ts';
import { formatBytes } from '../words/format.ts';
import { rulesInWords } from '../words/rules-in-words.ts';
import { classesInWords } from '../words/samples-in-words.ts';
import type { ChosenModel } from './choose-model.ts';
import { withNamedWeights } from './class-weights.ts';
import { foundOptions, withAdapterOptions, withSizeOptions } from './found-options.ts';
import { frozenBitsOf, type InitOptions, withInitOptions } from './init-options.ts';
import { checkMachine } from './machine-check.ts';
import { resolveModelOptions, trainingUse } from './resolve-model.ts';
import { withStrangersDefaults } from './strangers-options.ts';
import { adapterOptions, knownOf, tieText } from './training-options.ts';

const adapterDefaultsText = `--learning-rate ${adapterOptions.learningRate}, --steps ${adapterOptions.steps}, --k ${adapterOptions.k}`;

export function addInit(program: Command): void {
  withInitOptions(program.command('init'))
    .summary('create a run with full control over model and settings')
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
  murmur init --model resnet18.onnx --loss cross-entropy --classes cat,dog
  murmur init --vocabulary 8192 --texts texts/fr --texts texts/hi
  murmur init --earned-after 0          # membership by invitation only
  murmur init --closed                  # connecting requires the link
  murmur init --strangers               # tolerate untrusted peers
  murmur init --evaluation manners:95%  # gate releases on a prompt test

With --train lora the defaults are ${adapterDefaultsText}.
For a Hugging Face or GGUF model, LoRA also uses --batch 1 --accumulate 8 to
save memory, unless you pass either.

The settings determine the run id. To change a setting, create a new run.`,
    )
    .action(initRun);
}

/** Options that say nothing about what was chosen, each with what it needs. */
const idleOptions: readonly {
  readonly names: readonly string[];
  readonly needs: string;
  idle(options: InitOptions): boolean;
}[] = [
  {
    names: ['width', 'layers', 'heads', 'parts', 'vocabulary', 'texts'],
    needs: 'a transformer trained from scratch, not --model',
    idle: ({ model }) => model !== undefined,
  },
  {
    names: ['frozenBits'],
    needs: '--model with --train lora or --train names:…, which leave other weights frozen',
    idle: ({ model, train }) => model === undefined || (train ?? { kind: 'all' }).kind === 'all',
  },
  {
    names: ['thinking'],
    needs: 'a pretrained language model',
    idle: ({ model, samples }) => model === undefined || samples !== 'text',
  },
  {
    names: ['context'],
    needs: '--samples text',
    idle: ({ model, samples }) => model !== undefined && samples !== 'text',
  },
  {
    names: ['earnedAfter', 'silentAfter', 'stall'],
    needs: '--quorum crash: with byzantine, every membership change needs a signature',
    idle: ({ quorum }) => quorum !== 'crash',
  },
  {
    names: ['liars'],
    needs: '--strangers, --before, --weights text, --scores weigh, or an --aggregation other than mean',
    idle: ({ aggregation, before, weights, scores }) =>
      aggregation === 'mean' && !before && weights === 'equal' && scores !== 'weigh',
  },
  { names: ['evaluateEvery'], needs: '--evaluation', idle: ({ evaluation }) => evaluation === undefined },
  { names: ['texts'], needs: '--vocabulary', idle: ({ vocabulary }) => vocabulary === undefined },
  { names: ['decayRounds'], needs: '--schedule wsd', idle: ({ schedule }) => schedule !== 'wsd' },
];

function refuseIdleOptions(options: InitOptions, command: Command): void {
  for (const { names, needs, idle } of idleOptions) {
    const given = idle(options) && names.find((name) => command.getOptionValueSource(name) === 'cli');
    const flag = command.options.find((option) => option.attributeName() === given)?.long;
    if (flag) throw new CliError(`${flag} requires ${needs}.`, { code: 'bad-option' });
  }
}

/** What the run's own vocabulary makes of a language. */
const costText = ({ name, tokensPerByte }: GroupCost, index: number): string =>
  `${(index === 0 ? 'tokens' : '').padEnd(12)} ${tokensPerByte.toFixed(3)} per byte of ${printable(name)}\n`;

/** What the weights that do not train take on every peer's disk, and in its memory. */
function frozenText({ model: { frozen } }: FoundedRun['run']): string {
  if (!frozen) return '';
  const bytes = frozenBytes(frozen);
  const bits = Number(((8 * bytes) / frozen.values).toFixed(1));
  return `frozen       ${frozen.values.toLocaleString('en')} weights in ${formatBytes(bytes)}, ${bits} bits each (--frozen-bits)\n`;
}

function classesText({ data }: FoundedRun['run']): string {
  const classes = classNamesOf(data);
  return classes ? `classes      ${printable(classesInWords(classes))}\n` : '';
}

/** What everybody's work must promise. */
function privacyText({ privacy }: FoundedRun['run']): string {
  if (!privacy) return '';
  const { asked } = privacy;
  return `privacy      ${asked ? `peers must train with ${printable(askedInWords(asked))} or stronger (--privacy)` : 'optional: each peer declares its guarantee, if any (--privacy)'}\n`;
}

/** What defends it against strangers. */
function rulesText({ run }: Pick<FoundedRun, 'run'>): string {
  const text = rulesInWords(run);
  return text === undefined ? '' : `rules        ${text}\n`;
}

/** On what members measure the model. */
function evaluationText({ evaluation }: FoundedRun['run']): string {
  const sets = (evaluation?.sets ?? []).map((set) => {
    const limit = limitInWords(set);
    return `${printable(set.name)}${limit && ` (${limit})`}`;
  });
  return evaluation ? `evaluation   ${sets.join(', ')}, every ${evaluation.every} rounds\n` : '';
}

/** The founder's own peer must keep to it, too. */
const privacyWords = ({ privacy }: FoundedRun['run']): readonly string[] =>
  privacy?.asked ? ['--privacy', askedInWords(privacy.asked)] : [];

/** Says what was founded, and what comes next. */
function print(
  { run, runId, peer, link }: FoundedRun,
  { tied, costs = [] }: Pick<ChosenModel, 'tied' | 'costs'>,
  { name, store, json, closed, address = [] }: InitOptions,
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
        ...(run.privacy && { privacy: run.privacy }),
        ...(run.evaluation && { evaluation: run.evaluation }),
      }),
    );
    return;
  }
  console.log(
    `run          ${printable(name)} (${parameters.toLocaleString('en')} parameters, ${run.rounds} rounds)\n` +
      frozenText(run) +
      classesText(run) +
      privacyText(run) +
      rulesText({ run }) +
      evaluationText(run) +
      tied.map((tie) => `${printable(tieText(tie))}\n`).join('') +
      costs.map(costText).join('') +
      `id           ${runId}\n${(run.spares ?? []).map((spare) => `spare key    ${spare}: keep its file offline, not on a machine that runs a peer\n`).join('')}this peer    ${peer}\nlink         ${formatRunWord(parseRunLink(link))}\n` +
      (closed
        ? 'closed       the link contains the secret of the run: share it only with those who may join\n'
        : '') +
      `\n` +
      `Next: ${commandLine(['start', '--store', store, ...privacyWords(run), '--data'])} <${sampleKindOf(run.data).files}>` +
      (address.length === 0
        ? '\nShare the link that `murmur start` prints: the link above has no address.'
        : ''),
  );
}

/** All ids begin alike. */
const idBeginning = '12D3KooW';

/** The id of a spare key that was made elsewhere, or of the one in a file. */
function spareOf(given: string): string {
  if (!given.startsWith(idBeginning)) return spareIn(given).peer;
  publicKeyOf(given);
  return given;
}

/** What was typed, for another folder. */
function typedFor(store: string): readonly string[] {
  const words = process.argv.slice(2);
  const at = words.indexOf('--store');
  if (at >= 0) words.splice(at, 2);
  return [...words.filter((word) => !word.startsWith('--store=')), '--store', store];
}

/** Of two founders each is needed for every round. */
function warnOfTwo({ founders, spares, quorum }: FoundedRun['run'], store: string): void {
  if (founders.length !== 2 || spares) return;
  const files = quorum === 'crash' ? ['spare.key'] : ['spare-1.key', 'spare-2.key'];
  const again = [...typedFor(`${store}-2`), ...files.flatMap((file) => ['--spare', file])];
  printError(
    `\nWarning: every round needs both founders, and there is no spare key. If one founder is permanently gone, this run ends and the other must create a new one. To create the run with a spare key instead:\n  ${commandLine(again)}`,
  );
}

function warnOfUnnamedClasses({ data }: FoundedRun['run'], classCount: number | undefined): void {
  if (classCount === undefined || classNamesOf(data)) return;
  printError(
    `\nWarning: the run has no names for its ${classCount} classes, so each peer numbers its own labels, and peers with different names can train opposite labels. To prevent that, create the run with --classes NAME,NAME,… in the order of the model's output.`,
  );
}

type Adjust = (found: FoundOptions) => FoundOptions;

/** Completes the options of a new run, and refuses those that contradict each other. */
export function checkedOptions(
  given: InitOptions,
  command: Command,
  isGiven: (option: string) => boolean,
): InitOptions {
  const options = withStrangersDefaults(given, isGiven);
  refuseIdleOptions(options, command);
  for (const founder of options.founder ?? []) publicKeyOf(founder);
  return options;
}

/** Founds a run of this model, with options from `checkedOptions`. */
export async function foundWith(
  options: InitOptions,
  model: RunModel,
  adjust: Adjust = (found) => found,
): Promise<FoundedRun> {
  const spare = options.spare?.map(spareOf);
  const sets = options.evaluation && (await setsToFoundWith(options.evaluation));
  const weighted = options.classWeights ? await withNamedWeights(model, options.classWeights) : model;
  const { sizesOfModel } = await import('@murmuration/peer');
  await checkMachine(sizesOfModel(model), options);
  const chosen = adjust(foundOptions({ ...options, ...(spare && { spare }) }, weighted, sets));
  return withProgressBar('storing weights', (onProgress) =>
    orExit((signal) => found({ ...chosen, signal, onProgress })),
  ).catch(advise('store-exists', ' Pass --store with another data directory.'));
}

/** Founds the run of these options. `isGiven`: whether an option was chosen, and is no default. `adjust` sets what has no option. */
export async function foundRun(
  given: InitOptions,
  command: Command,
  isGiven: (option: string) => boolean,
  adjust?: Adjust,
): Promise<{
  readonly founded: FoundedRun;
  readonly chosen: Pick<ChosenModel, 'tied' | 'costs' | 'classCount'>;
}> {
  const known = given.model === undefined ? given : await knownOf(given.model, given);
  const options = checkedOptions(withAdapterOptions(known, isGiven), command, isGiven);
  if (options.texts) {
    const { checkVocabularyTexts } = await import('./private-data.ts');
    await checkVocabularyTexts(options);
  }
  const { chooseModel } = await import('./choose-model.ts');
  const { frozenBits: bits, ...said } = options;
  const frozenBits = bits && { frozenBits: frozenBitsOf[bits] };
  const {
    model,
    batch,
    accumulate = options.accumulate,
    ...chosen
  } = await chooseModel({
    ...said,
    ...frozenBits,
    isGiven,
  });
  const { sizesOfModel } = await import('@murmuration/peer');
  const sized = withSizeOptions({ ...options, batch, accumulate }, sizesOfModel(model), isGiven);
  return { founded: await foundWith(sized, model, adjust), chosen };
}

async function initRun(typed: InitOptions, command: Command): Promise<void> {
  const options = await resolveModelOptions(typed, trainingUse(typed));
  const isGiven = (option: string): boolean => command.getOptionValueSource(option) === 'cli';
  const { founded, chosen } = await foundRun(options, command, isGiven);
  print(founded, chosen, options);
  warnOfTwo(founded.run, options.store);
  warnOfUnnamedClasses(founded.run, chosen.classCount);
}
