/** The privacy units of a folder of arrays or images, without a model. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { withEngineErrors } from '../../errors.ts';
import { isFolder } from '../../images/find-pictures.ts';
import { listPictures } from '../../images/open-pictures.ts';
import type { SamplesReport } from '../reports.ts';
import type { SkippedSamples } from '../samples.ts';
import { unitFieldOf } from '../unit-samples.ts';
import { countOf, markOwners } from './row-marks.ts';
import { ownersIn, shapeOf } from './row-owners.ts';

export interface CountedRows extends Required<Pick<SamplesReport, 'count' | 'unitCount'>> {
  readonly kind: 'arrays' | 'images';
  /** Rows without a unit. */
  readonly skipped?: SkippedSamples;
}

interface Listed extends Pick<CountedRows, 'kind' | 'count'> {
  readonly owners: Iterable<unknown> | undefined;
}

function list(path: string, unit: string, isSure: boolean): Listed | undefined {
  const field = unitFieldOf(unit);
  const names = isFolder(path) ? readdirSync(path).sort() : [];
  const array = names.find(
    (name) => name.endsWith('.npy') && name.toLowerCase() !== `${unit.toLowerCase()}.npy`,
  );
  if (array !== undefined) {
    const [count = 0] = shapeOf(join(path, array));
    return { kind: 'arrays', count, owners: ownersIn(path, field, count) };
  }
  const pictures =
    isFolder(path) || isSure ? withEngineErrors(() => listPictures(path, field, !isSure)) : undefined;
  return pictures && { kind: 'images', count: pictures.count, owners: pictures.units };
}

/**
 * Absent for a path that has no arrays and is not mostly images; with `isSure`, any images count. Throws `EngineError`
 * `bad-privacy`, `bad-data-path`.
 */
export function countRows(path: string, unit: string, isSure = false): CountedRows | undefined {
  const listed = list(path, unit, isSure);
  if (!listed) return undefined;
  const { kind, count, owners } = listed;
  const contents = new BigUint64Array(count).map((_, row) => BigInt(row));
  const marks = owners
    ? markOwners(unitFieldOf(unit), owners, contents)
    : { marks: contents, bad: [], areRows: true };
  const [first] = marks.bad;
  return {
    kind,
    count,
    unitCount: { unit, ...countOf(marks) },
    ...(first && { skipped: { count: marks.bad.length, first: first.problem } }),
  };
}
