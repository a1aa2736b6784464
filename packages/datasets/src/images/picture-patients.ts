/** Whose each picture is: by a column of its table, or by its DICOM header. */
import { hash } from 'node:crypto';
import { unitValueOf } from '@murmuration/documents';
import type { Collection } from './collection.ts';
import { patientOf } from './dicom/dicom-file.ts';
import type { Pictures } from './pictures.ts';

/** Absent where no file names a patient. */
export function dicomPatientsOf({ labels, pictureAt }: Collection): readonly string[] | undefined {
  const ids = labels.map((_, index) => {
    const picture = pictureAt(index);
    return typeof picture === 'string' ? patientOf(picture) : '';
  });
  return ids.some(Boolean) ? ids : undefined;
}

/** Anonymization often gives all files one id. */
const patientsMin = 3;

/** For the validation split. A picture without an id is a patient by itself. */
export function patientsOf(
  collection: Collection,
): Pick<Pictures, 'patients'> & { readonly warning?: string } {
  const { column = 'PatientID', ids = dicomPatientsOf(collection) } = collection.table?.patients ?? {};
  if (!ids) return {};
  const marks = BigUint64Array.from(ids, (id, index) =>
    hash('sha256', unitValueOf(id) ?? `#${index}`, 'buffer').readBigUInt64LE(),
  );
  const count = new Set(marks).size;
  if (count >= patientsMin) return { patients: { column, count, marks } };
  if (count === ids.length) return {};
  return {
    warning: `${column} has fewer than ${patientsMin} different values, so the images are not split by patient, and validation may be too optimistic. Give each patient an id of their own.`,
  };
}
