import { createHash } from 'node:crypto';
import type { RowSplit } from '../../sampling/rows.ts';
import { createInput } from '../inputs.ts';
import type { UnitData } from '../unit-samples.ts';
import { type Rows, readRow } from './column.ts';

/** Of what a peer trains and validates on. It does not depend on paths or file times. */
export async function digestOfRows({
  columns,
  count,
  split,
  units,
}: Rows & { readonly split: RowSplit; readonly units?: UnitData }): Promise<string> {
  const hash = createHash('sha256').update(units?.marks ?? '');
  hash.update(Uint32Array.from({ length: split.heldOut }, (_, index) => split.rowOf(index)));
  for (const column of columns) {
    const values = createInput(column.type, [1, ...column.sample]);
    // Decoding all images would take as long as an epoch.
    if (column.expect && column.content) hash.update(await column.content(0, count));
    else
      for (let row = 0; row < count; row++)
        hash.update((await readRow([column], row, { [column.input]: values }, 0)) ? 'invalid' : values.data);
  }
  return hash.digest('hex');
}
