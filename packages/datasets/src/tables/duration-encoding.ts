import type { Scaling, TableReading } from '@murmuration/base/internal';
import { type Encoding, numberReader, RowValues } from './encodings.ts';

/** The input `durations` of a survival model: the time to the event or to censoring, as float32 [batch, 1]. */
export function durationEncodingOf(duration: Scaling, reading: TableReading): Encoding {
  const read = numberReader(duration, reading);
  const values = new RowValues();
  return {
    expected: 'a duration of 0 or more',
    set(row, cell, notation) {
      values.set(row, read(cell, notation) ?? Number.NaN);
      return Number.isFinite(values.get(row)) && values.get(row) >= 0;
    },
    parts: [
      {
        input: 'durations',
        type: 'float32',
        width: 1,
        write(row, target, at) {
          target[at] = values.get(row);
        },
      },
    ],
  };
}
