/** Parses, encodes and reads a run's settings. */
import type { z } from 'zod';
import { type Cid, cidOfDigest, decodeCbor, digestOfCid, encodeCbor, sha256 } from './digest.ts';
import { FactError } from './errors.ts';
import { problemBetween } from './run-checks.ts';
import { type RunConfig, runConfigSchema } from './run-schema.ts';
import { sampleKindOf } from './sample-kinds.ts';
import { otherFormat, thisRelease } from './version.ts';

/** A run's settings cannot be used. */
export class RunConfigError extends FactError<
  /** A setting is invalid. */
  | 'invalid'
  /** The run requires a different version of murmur. */
  | 'unknown-version'
> {}

const textLengthMax = 60;

/** A value in so few words that it fits into an error message. */
function inWords(value: unknown): string {
  if (value === undefined) return 'nothing';
  if (typeof value === 'string')
    return JSON.stringify(value.length > textLengthMax ? `${value.slice(0, textLengthMax)}…` : value);
  if (Array.isArray(value)) return `a list of ${value.length}`;
  return typeof value === 'object' && value !== null ? 'an object' : String(value);
}

const valueAt = (whole: unknown, path: readonly PropertyKey[]): unknown =>
  path.reduce<unknown>(
    (value, key) => (value as Record<PropertyKey, unknown> | null | undefined)?.[key],
    whole,
  );

/**
 * Lists what a zod error found as `key: expected …, got …`, so that the reader sees which key, what was expected and
 * (when the checked value is given) what came.
 */
export const describeIssues = (error: z.ZodError, checked?: unknown): string =>
  error.issues
    .map(({ code, path, message }) => {
      const expected = message.replace(/^Invalid (input|option): /, '').replace(/, received .*$/, '');
      const came =
        code === 'unrecognized_keys' || checked === undefined
          ? ''
          : `, got ${inWords(valueAt(checked, path))}`;
      return `${path.join('.') || '(whole)'}: ${expected}${came}`;
    })
    .join('; ');

/** Validates a run's settings; throws `RunConfigError` that names each bad key. */
export function parseRunConfig(value: unknown): RunConfig {
  const format = (value as { protocol?: unknown } | null)?.protocol;
  if (typeof format === 'number' && (format < 1 || format > thisRelease.runFormat))
    throw new RunConfigError(otherFormat('This run', format, thisRelease.runFormat), {
      code: 'unknown-version',
      format,
    });
  const result = runConfigSchema.safeParse(value);
  if (!result.success)
    throw new RunConfigError(`Invalid run settings: ${describeIssues(result.error, value)}`, {
      code: 'invalid',
      issues: result.error.issues,
    });
  const run = result.data;
  const problem = problemBetween(run);
  if (problem) throw new RunConfigError(`Invalid run settings: ${problem}`, { code: 'invalid' });
  return run;
}

/** Whether a run begins with the weights of a model that its founder supplied, instead of random ones. */
export const hasGivenWeights = ({ model, initial }: Pick<RunConfig, 'model' | 'initial'>): boolean =>
  model.frozen !== undefined || (initial.seed === undefined && !initial.random);

/** The canonical bytes of a run's settings: the blob that a newcomer fetches by the run's id. */
export const encodeRunConfig = (run: RunConfig): Uint8Array => encodeCbor(run);

/**
 * Reads settings that came from the network or the disk. The murmur that founded the run found them valid, so what this
 * one does not understand is another version's. Throws `DigestError`, or `RunConfigError` `unknown-version`.
 */
export function decodeRunConfig(bytes: Uint8Array): RunConfig {
  const value = decodeCbor(bytes);
  try {
    return parseRunConfig(value);
  } catch (error) {
    if (!(error instanceof RunConfigError) || error.code !== 'invalid') throw error;
    throw new RunConfigError(
      `Another version of murmur created this run, and murmur ${thisRelease.version} cannot read its ` +
        `settings (${error.message}). Use the same version as the founder.`,
      { ...error.facts, code: 'unknown-version' },
      { cause: error },
    );
  }
}

/** The run's id: the CID (codec raw, so that the settings are an ordinary blob) of its settings' bytes. */
export const runIdOf = (run: RunConfig): Cid => cidOfDigest(sha256(encodeRunConfig(run)));

/** The 32 bytes that stand for the run in signatures and headers. */
export const runDigest = (runId: Cid): Uint8Array => digestOfCid(runId);

/**
 * How a run makes its deltas, with what it means by a setting that it does not name. These meanings are for ever: a
 * version with a better default has it in `runDefaults`, from where it gets into the settings of new runs.
 */
export const deltaSettings = ({
  delta,
}: Pick<RunConfig, 'delta'>): RunConfig['delta'] & {
  readonly ahead: number;
  readonly fragments: number;
} => ({
  ahead: 0,
  fragments: 1,
  ...delta,
});

/** How long the blob of a run's frozen weights is. */
export const frozenBytes = ({
  values,
  bytes = 4 * values,
}: NonNullable<RunConfig['model']['frozen']>): number => bytes;

/** The outer step α of a round. */
export function outerStepAt(run: RunConfig, round: number): number {
  const entry = run.outer.findLast(({ fromRound }) => fromRound <= round);
  return (entry ?? (run.outer[0] as { step: number })).step;
}

/** What the work of a run is counted in. */
export const unitOf = ({ data }: Pick<RunConfig, 'data'>): 'tokens' | 'samples' => sampleKindOf(data).unit;

/** Tokens of one inner step (samples, where data is arrays). */
export const tokensPerStep = ({ data, batch, inner }: Pick<RunConfig, 'data' | 'batch' | 'inner'>): number =>
  batch * inner.accumulate * sampleKindOf(data).unitsPerSample(data);
