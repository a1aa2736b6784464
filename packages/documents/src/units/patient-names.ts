/** The patients of rows or images, and the names that a column with their ids has. */

/** `PatientID` as `patient id`. */
export const wordsOf = (name: string): string =>
  name
    .normalize('NFC')
    .replace(/(\p{Ll})(\p{Lu})/gu, '$1 $2')
    .replace(/[\s_.()-]+/g, ' ')
    .trim()
    .toLowerCase();

export const person =
  'patient(en)?|paciente|paziente|pat|u?subj(ect)?|person|participant|proband|customer|client|user';
export const number = 'id|identifier|no|nr|nbr|num|number|nummer|code|key|#';

/** A bare `pt` is the prothrombin time. */
export const patientName: RegExp = new RegExp(
  `^(id )?(${person})$|(^| )(${person}|pt|nhs|member|medical record) ?(${number})$|(^| )(mrn|ssn)$`,
);

export const isPatientName = (name: string): boolean => patientName.test(wordsOf(name));

export interface Patients {
  readonly column: string;
  readonly count: number;
  /** A hash of each row's patient. A row without an identifier is a patient by itself. */
  readonly marks: BigUint64Array;
}
