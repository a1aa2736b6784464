/** How much data one validation reads. The first evaluation prepares the model, so it is not timed. */
import { heldOutBatchesMax, heldOutRows } from '../defaults.ts';

/** What an evaluation of at most `bytesMax` bytes read, and how long it took. */
type TimedEvaluation = (bytesMax: number) => Promise<{ readonly bytes: number; readonly tookMs: number }>;

/** How many bytes of text can be evaluated within `timeMs`, in whole batches. */
export async function textBytesWithin(timeMs: number, evaluate: TimedEvaluation): Promise<number> {
  await evaluate(1);
  const { bytes, tookMs } = await evaluate(1);
  return bytes * Math.max(1, Math.min(heldOutBatchesMax, Math.floor(timeMs / tookMs)));
}

/**
 * How many bytes of rows can be evaluated within `timeMs`. A single row takes little more than the fixed cost of a call,
 * so the speed is taken from growing trials.
 */
export async function rowBytesWithin(timeMs: number, evaluate: TimedEvaluation): Promise<number> {
  const { bytes: rowBytes } = await evaluate(1);
  for (let rows = 16; ; rows *= 4) {
    const { bytes, tookMs } = await evaluate(rows * rowBytes);
    if (bytes === rows * rowBytes && rows < heldOutRows.max && 4 * tookMs < timeMs) continue;
    const fitting = Math.floor(((bytes / rowBytes) * timeMs) / tookMs);
    return rowBytes * Math.min(heldOutRows.max, Math.max(heldOutRows.min, fitting));
  }
}
