/** The first 106 bytes of a delta; 110 above 2³² − 1 parameters. */
import {
  type Cid,
  digestLength,
  digestOfCid,
  type PeerId,
  publicKeyOf,
  type RunConfig,
  type StatisticsLayer,
} from '@murmuration/base';
import { chunkCountMax, chunkLength, type ValueBits, valueBits } from './defaults.ts';
import { DeltaError } from './errors.ts';
import { indexBitsMax } from './indices.ts';
import { scaleCount } from './levels.ts';
import type { ProbeShape } from './probe/class-sums.ts';
import { messageBytesMax } from './probe/message.ts';
import { statisticsCount } from './statistics.ts';

/** What a delta is bound to. Each field has 32 bytes. */
export interface DeltaHeader {
  /** Digest inside the run's id. */
  readonly runDigest: Uint8Array;
  /** Digest inside the id of the block whose state the delta starts from. */
  readonly base: Uint8Array;
  /** Raw Ed25519 public key. */
  readonly author: Uint8Array;
}

/** Whose delta it is, and the block whose state it starts from. */
export interface DeltaOrigin {
  readonly author: PeerId;
  readonly base: Cid;
}

export const headerOf = (runDigest: Uint8Array, { author, base }: DeltaOrigin): DeltaHeader => ({
  runDigest,
  base: digestOfCid(base),
  author: publicKeyOf(author),
});

/** How densely and how finely a vector is said. */
export interface DeltaSettings {
  /** Values sent per chunk of 4,096, in [1, 4096]; a shorter last chunk sends ⌈k · length / 4096⌉. */
  readonly k: number;
  /**
   * 1: sign × the mean magnitude of what the chunk sends. 2: sign × one of two fitted magnitudes. 4, 8: sign × one of 8
   * or 128 magnitudes between the chunk's extremes.
   */
  readonly bits: ValueBits;
}

/** What a reader expects of bytes that may come from anyone. */
export interface DeltaLimits {
  /** Exactly so many values must the delta be of. */
  readonly parameters: number;
  /** Smallest and largest k that are accepted; 1 and 1,024 by default. */
  readonly kMin?: number;
  readonly kMax?: number;
  /** Bits per value that are accepted; any by default. */
  readonly bits?: ValueBits;
  /** Second moments that may follow: so many or none. None by default. */
  readonly moments?: number;
  /** Running statistics that may end the delta. None by default. */
  readonly statistics?: readonly StatisticsLayer[];
  /** Of the run's probe, whose message may end the delta. None by default. */
  readonly probe?: ProbeShape;
  /** Header fields that must be equal. */
  readonly expected?: Partial<DeltaHeader>;
}

const isLong = (parameters: number): boolean => parameters >= 2 ** 32;
/** 1, or 2 with running statistics at the end; 3 and 4 are the same with a 64-bit number of parameters. */
const versionOf = (parameters: number, hasStatistics: boolean): number =>
  (isLong(parameters) ? 3 : 1) + (hasStatistics ? 1 : 0);
/** 1 with a probe's message at the end. */
export const probeVersion = 5;
const versions = [1, 2, 3, 4, probeVersion];
const magic = [0x6d, 0x64];
const digestsAt = 10;
const digestFields = ['runDigest', 'base', 'author'] as const;
/** The upper 32 bits of the number of parameters lie here, so that all other fields have one place in all versions. */
const digestsEnd = digestsAt + digestFields.length * digestLength;

/** Bytes before the first chunk. */
export const headerLengthOf = (parameters: number): number => digestsEnd + (isLong(parameters) ? 4 : 0);

/** Values that a chunk of `length` sends: ⌈k · length / 4096⌉, so that a short last chunk is as dense as the others. */
export const chunkCount = (k: number, length: number): number => Math.ceil((k * length) / chunkLength);

/** Bits of the count of a chunk that sends fewer than `countMax` values. */
export const countBits = (countMax: number): number => 32 - Math.clz32(countMax - 1);

const chunkBitsMax = (length: number, { k, bits }: DeltaSettings): number => {
  const count = chunkCount(k, length);
  return 1 + countBits(count) + 16 * scaleCount(bits) + bits * count + indexBitsMax(count, length);
};

/** Throws `DeltaError` `bad-settings` unless k and bits are what the format and the limits allow. */
export function checkSettings(
  settings: { readonly k: number; readonly bits: number },
  limits: Pick<DeltaLimits, 'kMin' | 'kMax' | 'bits'> = { kMax: chunkLength },
): void {
  const { k, bits } = settings;
  const kMin = Math.max(limits.kMin ?? 1, 1);
  const kMax = Math.min(limits.kMax ?? chunkCountMax, chunkLength);
  const allowed: readonly number[] = limits.bits ? [limits.bits] : valueBits;
  if (!Number.isInteger(k) || k < kMin || k > kMax || !allowed.includes(bits))
    throw new DeltaError(
      `delta: expected k in [${kMin}, ${kMax}] and ${allowed.join(', ')} bits, got k ${k} and ${bits} bits`,
      { code: 'bad-settings', k, bits },
    );
}

/** What a delta of this run may be; `expected` is for the caller to add. */
export const deltaLimits = ({
  delta: { k, kMin, bits, moments, statistics },
  initial,
  probe,
}: Pick<RunConfig, 'delta' | 'initial' | 'probe'>): DeltaLimits => ({
  parameters: initial.parameters,
  kMin,
  kMax: k,
  bits,
  moments: moments?.values ?? 0,
  ...(statistics && { statistics }),
  ...(probe && { probe }),
});

/** Most bytes that `encodeDelta` makes of `parameters` values, moments and statistics: what a reader may have to hold. */
export function deltaBytesMax(
  parameters: number,
  settings: DeltaSettings,
  moments = 0,
  statistics = 0,
): number {
  checkSettings(settings);
  const rest = parameters % chunkLength;
  const bits =
    Math.floor(parameters / chunkLength) * chunkBitsMax(chunkLength, settings) +
    (rest > 0 ? chunkBitsMax(rest, settings) : 0);
  return headerLengthOf(parameters) + Math.ceil(bits / 8) + moments + 4 * statistics;
}

/** Writes the header to the start of `bytes`. Throws `DeltaError` `wrong-header` unless each field has 32 bytes. */
export function writeHeader(
  bytes: Uint8Array,
  header: DeltaHeader,
  settings: DeltaSettings,
  parameters: number,
  hasStatistics = false,
): void {
  bytes.set([...magic, versionOf(parameters, hasStatistics), settings.bits]);
  const view = new DataView(bytes.buffer, bytes.byteOffset);
  view.setUint32(4, parameters % 2 ** 32, true);
  if (isLong(parameters)) view.setUint32(digestsEnd, Math.floor(parameters / 2 ** 32), true);
  view.setUint16(8, settings.k, true);
  digestFields.forEach((field, index) => {
    if (header[field].length !== digestLength)
      throw new DeltaError(`delta header: expected 32 bytes of ${field}, got ${header[field].length} bytes`, {
        code: 'wrong-header',
        field,
        length: header[field].length,
      });
    bytes.set(header[field], digestsAt + index * digestLength);
  });
}

/** Who made what begins with these bytes, as its header says; `undefined` where they do not begin a delta. */
export function deltaAuthor(bytes: Uint8Array): Uint8Array | undefined {
  const isDelta =
    magic.every((byte, index) => bytes[index] === byte) && versions.includes(bytes[2] as number);
  return isDelta && bytes.length > digestsEnd
    ? bytes.slice(digestsEnd - digestLength, digestsEnd)
    : undefined;
}

/** Checks everything that can be known before the chunks are read. */
export function readHeader(
  bytes: Uint8Array,
  limits: DeltaLimits,
): {
  header: DeltaHeader;
  settings: DeltaSettings;
  statistics: readonly StatisticsLayer[];
  probe: ProbeShape | undefined;
} {
  const headerLength = headerLengthOf(limits.parameters);
  if (bytes.length < headerLength)
    throw new DeltaError(`delta: expected at least ${headerLength} bytes of header, got ${bytes.length}`, {
      code: 'truncated',
      length: bytes.length,
    });
  if (magic.some((byte, index) => bytes[index] !== byte))
    throw new DeltaError('delta: the magic bytes "md" are missing', { code: 'bad-magic' });
  const formatVersion = versionOf(limits.parameters, false);
  const statistics = (bytes[2] === versionOf(limits.parameters, true) && limits.statistics) || [];
  const probe = bytes[2] === probeVersion && !isLong(limits.parameters) ? limits.probe : undefined;
  if (bytes[2] !== formatVersion && statistics.length === 0 && !probe)
    throw new DeltaError(`delta: expected format version ${formatVersion}, got ${bytes[2]}`, {
      code: 'unknown-version',
      version: bytes[2],
    });
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const upper = isLong(limits.parameters) ? view.getUint32(digestsEnd, true) : 0;
  const parameters = upper * 2 ** 32 + view.getUint32(4, true);
  if (parameters !== limits.parameters)
    throw new DeltaError(`delta: expected ${limits.parameters} parameters, got ${parameters}`, {
      code: 'wrong-parameters',
      expected: limits.parameters,
      parameters,
    });
  const settings = { k: view.getUint16(8, true), bits: bytes[3] as ValueBits };
  checkSettings(settings, limits);
  const bytesMax =
    deltaBytesMax(parameters, settings, limits.moments, statisticsCount(statistics)) +
    (probe ? messageBytesMax(probe) : 0);
  if (bytes.length > bytesMax)
    throw new DeltaError(`delta: expected at most ${bytesMax} bytes, got ${bytes.length}`, {
      code: 'trailing',
      expected: bytesMax,
      length: bytes.length,
    });
  const [runDigest, base, author] = digestFields.map((field, index) => {
    const digest = bytes.slice(digestsAt + index * digestLength, digestsAt + (index + 1) * digestLength);
    const expected = limits.expected?.[field];
    if (expected && digest.some((byte, at) => byte !== expected[at]))
      throw new DeltaError(`delta header: ${field} does not match`, {
        code: 'wrong-header',
        field,
      });
    return digest;
  }) as [Uint8Array, Uint8Array, Uint8Array];
  return { header: { runDigest, base, author }, settings, statistics, probe };
}
