/** How much data one validation reads. The first evaluation prepares the model, so it is not timed. */
import type { SampleSettings } from '@murmuration/base';
import { type TaskTraits, taskTraitsOf } from '@murmuration/base';
import { heldOutBatchesMax, heldOutRows } from '../defaults.ts';

/** What an evaluation of at most `bytesMax` bytes read, and how long it took. */
type TimedEvaluation = (bytesMax: number) => Promise<{ readonly bytes: number; readonly tookMs: number }>;

/** How many bytes of text can be evaluated within `timeMs`, in whole batches. */
async function textBytesWithin(timeMs: number, evaluate: TimedEvaluation): Promise<number> {
  await evaluate(1);
  const { bytes, tookMs } = await evaluate(1);
  return bytes * Math.max(1, Math.min(heldOutBatchesMax, Math.floor(timeMs / tookMs)));
}

/** The same for rows, from growing trials. The time of a single row is mostly that of opening the files, so it is deducted. */
async function rowBytesWithin(timeMs: number, evaluate: TimedEvaluation): Promise<number> {
  await evaluate(1);
  const { bytes: rowBytes, tookMs: fixedMs } = await evaluate(1);
  for (let rows = 16; ; rows *= 4) {
    const { bytes, tookMs } = await evaluate(rows * rowBytes);
    const rowsMs = Math.max(tookMs - fixedMs, tookMs / 8);
    if (bytes === rows * rowBytes && rows < heldOutRows.max && 4 * rowsMs < timeMs) continue;
    const fitting = Math.floor(((bytes / rowBytes) * timeMs) / rowsMs);
    return rowBytes * Math.min(heldOutRows.max, Math.max(heldOutRows.min, fitting));
  }
}

const sizings: Readonly<Record<TaskTraits['validation'], typeof textBytesWithin>> = {
  'timed-batches': textBytesWithin,
  'timed-rows': rowBytesWithin,
  'fixed-rows': async (_timeMs, evaluate) => heldOutRows.max * (await evaluate(1)).bytes,
};

/** How many bytes a validation of a run's samples reads. Without `data` they are text. */
export async function validationBytes(
  data: SampleSettings | undefined,
  timeMs: number,
  evaluate: TimedEvaluation,
): Promise<number> {
  return sizings[data ? taskTraitsOf(data).validation : 'timed-batches'](timeMs, evaluate);
}
