import { type RunConfig, type RunConfigInput, second } from '@murmuration/base';

/** Free identities must not outweigh a host and those whom it has invited. */
const anonymousShare = 0.2;

/** Two cores train 97 tokens a second at 124 M parameters (AMD EPYC, AVX2). */
const laptopWeightTokensPerSecond = 12e9;

/** A host uploads a block to each volunteer: the deltas of four pools, at 100 Mbit/s. */
const upload = { pools: 4, places: 256, bytesPerSecond: 12.5e6 } as const;

const roundSeconds = { min: 5, max: 86_400 } as const;

/** ResNet-18 makes 1.8 G multiplications with 11.7 M weights. */
const imagePositions = 150;

/** About how often one sample uses each weight. */
export function positionsOf(data: RunConfigInput['data']): number {
  if (data.kind === 'table') return data.columns.find((column) => column.type === 'text')?.context ?? 1;
  return data.kind === 'text' ? data.context : imagePositions;
}

interface RoundWork {
  /** Trainable and frozen. */
  readonly weights: number;
  readonly stepTokens: number;
  readonly deltaBytes: number;
}

/** A round is long enough for a volunteer to get the block and make one step. */
export function shortestRoundSeconds(
  stepSeconds: number,
  deltaBytes: number,
  places: number = upload.places,
): number {
  const needed = stepSeconds + (upload.pools * places * deltaBytes) / upload.bytesPerSecond;
  const unit = needed > 60 ? 60 : roundSeconds.min;
  return Math.min(roundSeconds.max, unit * Math.ceil(needed / unit));
}

export const defaultPools = ({
  weights,
  stepTokens,
  deltaBytes,
}: RoundWork): NonNullable<RunConfig['pools']> => ({
  roundMs: shortestRoundSeconds((weights * stepTokens) / laptopWeightTokensPerSecond, deltaBytes) * second,
  anonymousShare,
});

/** A round's deadline begins when members may send their deltas. */
export const afterHold = (durationMs: number, holdMs = 0): number =>
  Math.min(roundSeconds.max * second, durationMs + holdMs);
