import type { Trainable, TrainingRequest } from '@murmuration/graph';
import { isCheckpoint } from '@murmuration/models';
import { type Overrides, withoutUnset } from '@murmuration/recipe';
import { badOption } from '../errors.ts';
import type { RunSettings } from './settings.ts';

/** How a model file is trained. */
export type TrainingOptions = Partial<
  Pick<RunSettings, 'samples' | 'loss' | 'train' | 'mode' | 'tokenizer' | 'tokens' | 'targets' | 'tying'>
> & { readonly set?: Overrides | undefined };

/** What trains, with the overrides of the adapter. */
export function withAdapterOverrides(train: Trainable, set: Overrides = {}): Trainable {
  const given = withoutUnset(set);
  const lora = train.kind === 'lora' ? { alpha: 2 * train.rank, ...train } : undefined;
  const { 'adapter.rank': rank = lora?.rank, 'adapter.alpha': alpha, 'adapter.targets': targets } = given;
  if (!Object.keys(given).some((key) => key.startsWith('adapter.'))) return train;
  if (!rank) return lora ? { kind: 'all' } : train;
  return {
    ...lora,
    kind: 'lora',
    rank: Number(rank),
    ...(alpha && { alpha: Number(alpha) }),
    ...(targets && { targets: `${targets}`.split(',') }),
  };
}

/**
 * An open language model on disk says by itself that it reads text, by which tokens, and what its loss is; what was
 * given counts all the same.
 */
export async function knownOf<Options extends TrainingOptions>(
  file: string,
  options: Options,
): Promise<Options> {
  return isCheckpoint(file)
    ? { samples: 'text', loss: { kind: 'cross-entropy' }, tokenizer: file, ...options }
    : options;
}

/** The first of these options that was given. */
export const strayOption = (options: TrainingOptions): string | undefined =>
  (['samples', 'loss', 'train', 'mode', 'tokens', 'targets'] as const).find(
    (option) => options[option] !== undefined,
  ) ?? (options.tying === false ? 'no-tying' : undefined);

/** What to ask of a file. Throws `RunError` `bad-option` for options that contradict each other. */
export function trainingRequest(options: TrainingOptions): TrainingRequest {
  const {
    samples,
    loss = { kind: 'output' },
    train = { kind: 'all' },
    mode,
    tokens,
    targets,
    tying = true,
  } = options;
  if (samples === 'own')
    throw badOption('--samples own is for attached jobs. Create such a run with `murmur init`.');
  const ofText = (['tokens', 'targets', 'tokenizer'] as const).find(
    (option) => options[option] !== undefined,
  );
  if (samples !== 'text' && ofText) throw badOption(`--${ofText} requires --samples text.`);
  return {
    loss,
    trains: withAdapterOverrides(train, options.set),
    tying,
    ...(samples === 'text' && { text: { ...(tokens && { tokens }), ...(targets && { targets }) } }),
    ...(mode && { mode }),
  };
}
