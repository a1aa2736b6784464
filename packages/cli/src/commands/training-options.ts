import type { LossSettings, Tie, Trainable, TrainingRequest } from '@murmuration/autodiff';
import { type SampleKind, sampleKindNames } from '@murmuration/base';
import { type Command, Option } from 'commander';
import { CliError } from '../errors.ts';
import { parseLoss, parseTrainable } from './training-specs.ts';

/** What a command says about training a file. */
export interface TrainingOptions {
  readonly samples?: SampleKind;
  readonly loss?: LossSettings;
  readonly train?: Trainable;
  readonly mode?: NonNullable<TrainingRequest['mode']>;
  readonly tokenizer?: string;
  readonly tokens?: string;
  readonly targets?: string;
  readonly tying: boolean;
}

export const trainOption = (): Option =>
  new Option(
    '--train <what>',
    'parameters to train: lora (LoRA of rank 8 on all matrices), lora:r=16,targets=PATTERN,…, ' +
      'names:PATTERN,… or all (default: all)',
  ).argParser(parseTrainable);

/** How a model file is trained, apart from `--train`. */
export const withModelFileOptions = (command: Command): Command =>
  command
    .addOption(
      new Option(
        '--samples <kind>',
        'kind of training data (default: text for a Hugging Face or GGUF model, otherwise arrays)',
      ).choices(sampleKindNames),
    )
    .option(
      '--loss <loss>',
      'loss function: cross-entropy, mse or bce, with optional settings ' +
        '(cross-entropy:smoothing=0.1,mask; also ignore=, axis=, output=), or output[:NAME] for a loss ' +
        'that the model computes (default for ONNX: its scalar output)',
      parseLoss,
    )
    .addOption(
      new Option(
        '--mode <mode>',
        'mode of dropout and batch normalization during training (default: as-exported)',
      ).choices(['as-exported', 'training', 'inference']),
    )
    .option(
      '--tokenizer <path>',
      'tokenizer for text: a tokenizer.json, its folder, a Hugging Face name, or bytes; also for a ' +
        'transformer trained from scratch',
    )
    .option('--tokens <input>', 'with --samples text: name of the input for the token ids')
    .option('--targets <input>', 'with --samples text: name of the input for the next-token labels, if any')
    .option(
      '--no-tying',
      'disable weight tying: keep an output head that equals the embedding as a separate weight',
    );

/** Options of every command that makes a training model of an ONNX file. */
export const withTrainingOptions = (command: Command): Command =>
  withModelFileOptions(command.addOption(trainOption()));

/**
 * What `murmur init` takes for adapters where its founder says nothing; the other defaults suit fresh models. Adapters are
 * small and learn in few steps, so deltas say much of them, often. Found in trainings of 24 steps beside SmolLM2, on the
 * texts of the benchmark `finetune`: with a delta after every second step instead of each the common model was 3 % worse.
 */
export const adapterOptions = { learningRate: 4e-3, steps: 1, k: 1_024 } as const;

/** The same of what has no option: peers train on in view of all that their deltas have not said, and forget none of it. */
export const adapterDeltas = { feedback: 1, ahead: 1, momentsEvery: 4 } as const;

/** A shorter memory of gradients than in long runs from random weights: the loss was 1.5 % lower after 24 steps. */
export const adapterOptimizer = { kind: 'adamw', beta1: 0.9, beta2: 0.99, epsilon: 1e-8 } as const;

/**
 * An open language model on disk says by itself that it reads text, by which tokens, and what its loss is; what was
 * given counts all the same.
 */
export async function knownOf<Options extends TrainingOptions>(
  file: string,
  options: Options,
): Promise<Options> {
  const { isCheckpoint } = await import('@murmuration/checkpoints');
  return isCheckpoint(file)
    ? { samples: 'text', loss: { kind: 'cross-entropy' }, tokenizer: file, ...options }
    : options;
}

/** The first of these options that was given. */
export const strayOption = (options: TrainingOptions): string | undefined =>
  (['samples', 'loss', 'train', 'mode', 'tokens', 'targets'] as const).find(
    (option) => options[option] !== undefined,
  ) ?? (options.tying ? undefined : 'no-tying');

/** What is said of each weight that is one with another. */
export const tieText = ({ head, embedding }: Tie): string => `tied: ${head} = ${embedding}`;

/** What to ask of a file. Throws `CliError` `bad-option` for options that contradict each other. */
export function trainingRequest(options: TrainingOptions): TrainingRequest {
  const {
    samples,
    loss = { kind: 'output' },
    train = { kind: 'all' },
    mode,
    tokens,
    targets,
    tying,
  } = options;
  const ofText = (['tokens', 'targets', 'tokenizer'] as const).find(
    (option) => options[option] !== undefined,
  );
  if (samples !== 'text' && ofText)
    throw new CliError(`--${ofText} requires --samples text.`, { code: 'bad-option' });
  return {
    loss,
    trains: train,
    tying,
    ...(samples === 'text' && { text: { ...(tokens && { tokens }), ...(targets && { targets }) } }),
    ...(mode && { mode }),
  };
}
