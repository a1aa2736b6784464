/** The part of a delta that only runs with a probe have: float32 values, followed by their number as uint32. */
import { DeltaError } from '../errors.ts';
import { writeStatistics } from '../statistics.ts';
import { type ProbeShape, sumsLength } from './class-sums.ts';
import { curveLength } from './temperature.ts';

/** Replaces the author's sums in θ. Without `added` it withdraws them. */
export interface SumsMessage {
  readonly kind: 'sums';
  readonly removed: Float32Array | undefined;
  readonly added: Float32Array | undefined;
}

/** How the head of `version` does on the author's validation split, and whether the author is ready to fine-tune. */
export interface ReportMessage {
  readonly kind: 'report';
  readonly version: number;
  readonly tunes: boolean;
  readonly curve: Float32Array;
}

/** Accompanies a step of fine-tuning. `gain`: how much that had lowered the summed Brier score at validation number `check`. */
export interface StepMessage {
  readonly kind: 'step';
  readonly version: number;
  readonly check: number;
  readonly gain: number;
}

export type ProbeMessage = SumsMessage | ReportMessage | StepMessage;

const kinds = ['sums', 'report', 'step'] as const;
const headLength = 3;
/** Keeps every sum over sites finite. */
const valueMax = 2 ** 64;

export const messageBytesMax = (shape: ProbeShape): number =>
  4 * (headLength + 1 + Math.max(curveLength, 2 * sumsLength(shape)));

function partsOf(message: ProbeMessage): readonly ArrayLike<number>[] {
  switch (message.kind) {
    case 'sums': {
      const { removed, added } = message;
      return [[removed ? 1 : 0, added ? 1 : 0], removed ?? [], added ?? []];
    }
    case 'report':
      return [[message.version, Number(message.tunes)], message.curve];
    case 'step':
      return [[message.version, message.check, message.gain]];
  }
}

export function writeMessage(message: ProbeMessage): Uint8Array {
  const parts = [[kinds.indexOf(message.kind)], ...partsOf(message)];
  const values = new Float32Array(parts.reduce((sum, { length }) => sum + length, 1));
  let length = 0;
  for (const part of parts) {
    values.set(part, length);
    length += part.length;
  }
  const bytes = writeStatistics(values);
  new DataView(bytes.buffer).setUint32(4 * length, length, true);
  return bytes;
}

function messageIn(values: Float32Array, shape: ProbeShape): ProbeMessage | undefined {
  const [code = -1, first = 0, second = 0] = values;
  const [kind, rest, size] = [kinds[code], values.subarray(headLength), sumsLength(shape)];
  const isFlag = (value: number): boolean => value === 0 || value === 1;
  if (kind === 'step' && rest.length === 1)
    return { kind, version: first, check: second, gain: rest[0] as number };
  if (kind === 'report' && isFlag(second) && rest.length === curveLength)
    return { kind, version: first, tunes: second === 1, curve: rest };
  if (kind !== 'sums' || !isFlag(first) || !isFlag(second) || rest.length !== (first + second) * size)
    return undefined;
  return {
    kind,
    removed: first ? rest.subarray(0, size) : undefined,
    added: second ? rest.subarray(first * size) : undefined,
  };
}

/** Reads the message at the end of `bytes`, and returns its size. Throws `DeltaError` `truncated`, `not-finite`, `not-canonical`. */
export function readMessage(
  bytes: Uint8Array,
  shape: ProbeShape,
): { readonly message: ProbeMessage; readonly size: number } {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const length = bytes.length < 4 ? 0 : view.getUint32(bytes.length - 4, true);
  const size = 4 * (length + 1);
  if (size > bytes.length)
    throw new DeltaError(`delta: expected a probe's message of ${size} bytes, got ${bytes.length}`, {
      code: 'truncated',
      length: bytes.length,
    });
  const values = Float32Array.from({ length }, (_, at) =>
    view.getFloat32(bytes.length - size + 4 * at, true),
  );
  if (!values.every((value) => Math.abs(value) <= valueMax))
    throw new DeltaError("delta: expected values within ±2⁶⁴ in a probe's message", { code: 'not-finite' });
  const message = messageIn(values, shape);
  if (message) return { message, size };
  throw new DeltaError(`delta: ${length} values are no message of the run's probe`, {
    code: 'not-canonical',
  });
}
