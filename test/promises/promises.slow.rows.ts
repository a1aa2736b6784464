import { isThorough } from '../thorough.ts';
import { kinds } from '../train/kinds.ts';

/** `npm test` runs these. They type every command; the other rows read their results through the library. */
export const typedRows = ['plain local-part', 'private table'];

export const rows = isThorough
  ? Object.keys(kinds).flatMap((name) => [`plain ${name}`, ...(kinds[name].unit ? [`private ${name}`] : [])])
  : typedRows;
