/** As much of TensorBoard's `event.proto` and `summary.proto` as scalars need. */
import { BinaryReader, BinaryWriter, WireType } from '@bufbuild/protobuf/wire';
import { second } from '@murmuration/base';

/** A point of a curve. */
export interface Scalar {
  readonly tag: string;
  readonly step: number;
  readonly value: number;
  readonly timeMs: number;
}

const eventFields = { wallTime: 1, step: 2, fileVersion: 3, summary: 5 } as const;
const summaryFields = { value: 1 } as const;
const valueFields = { tag: 1, simpleValue: 2 } as const;

const eventAt = (timeMs: number): BinaryWriter =>
  new BinaryWriter().tag(eventFields.wallTime, WireType.Bit64).double(timeMs / second);

/** The first event of a file. Without it, TensorBoard discards points when a curve that lags behind gets a new one. */
export const versionEvent = (timeMs: number): Uint8Array =>
  eventAt(timeMs).tag(eventFields.fileVersion, WireType.LengthDelimited).string('brain.Event:2').finish();

export function scalarEvent({ tag, step, value, timeMs }: Scalar): Uint8Array {
  const event = eventAt(timeMs).tag(eventFields.step, WireType.Varint).int64(step);
  event.tag(eventFields.summary, WireType.LengthDelimited).fork();
  event.tag(summaryFields.value, WireType.LengthDelimited).fork();
  event.tag(valueFields.tag, WireType.LengthDelimited).string(tag);
  event.tag(valueFields.simpleValue, WireType.Bit32).float(value);
  return event.join().join().finish();
}

/** A reader that stands before the value of a field; absent where the message lacks it. */
function field(message: Uint8Array | undefined, wanted: number): BinaryReader | undefined {
  const reader = new BinaryReader(message ?? new Uint8Array());
  while (reader.pos < reader.len) {
    const [number, type] = reader.tag();
    if (number === wanted) return reader;
    reader.skip(type);
  }
  return undefined;
}

/** Absent for an event that is no scalar. */
export function placeOfScalar(event: Uint8Array): Pick<Scalar, 'tag' | 'step'> | undefined {
  const value = field(field(event, eventFields.summary)?.bytes(), summaryFields.value)?.bytes();
  const tag = field(value, valueFields.tag)?.string();
  return tag === undefined ? undefined : { tag, step: Number(field(event, eventFields.step)?.int64() ?? 0) };
}
