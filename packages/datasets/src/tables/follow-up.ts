/** Tables that would bias a survival model without any metric showing it. */

import type { Patients } from '@murmuration/documents';
import { dateSerials, missingDurationsMax, numericDateMin } from '../defaults.ts';

/** Counts by outcome: where most patients have the event, all censored rows are a small part of the table. */
export class MissingDurations {
  readonly #censored = { noun: 'censored rows', rows: 0, missing: 0 };
  readonly #events = { noun: 'rows with an event', rows: 0, missing: 0 };

  add(hasEvent: boolean, isMissing: boolean): void {
    const outcome = hasEvent ? this.#events : this.#censored;
    outcome.rows++;
    if (isMissing) outcome.missing++;
  }

  /** Present if too many are missing. */
  problemOf(column: string): string | undefined {
    const { share, count } = missingDurationsMax;
    const outcomes = [this.#censored, this.#events];
    if (outcomes.every(({ rows, missing }) => missing <= Math.max(count, share * rows))) return undefined;
    const counts = outcomes.map(({ noun, rows, missing }) => `${missing} of ${rows} ${noun}`);
    return (
      `The duration ${JSON.stringify(column)} is missing in ${counts.join(' and ')}. Skipping them biases the risks. ` +
      'Fill it in: censored patients need their follow-up time, from entry to last contact. Delete only rows whose time is unknown.'
    );
  }
}

export const repeatedPatientsInWords = ({ column, count }: Patients, rows: number): string =>
  `Column ${JSON.stringify(column)} has ${count} patients in ${rows} rows. A survival model counts each row as a patient, ` +
  'so risks and metrics are biased. Keep one row for each patient: the values at entry, and one type of event.';

/** Durations begin near 0, and dates do not. Single dates remain where a spreadsheet subtracted an empty entry date. */
export function dateWarnings(
  column: string,
  { min, median, max }: Readonly<Record<'min' | 'median' | 'max', number>>,
): readonly string[] {
  const areAll = min >= Math.max(numericDateMin, max / 2) && min < max;
  const areSome = max >= dateSerials.min && max <= dateSerials.max && max > 10 * median;
  return areAll || areSome
    ? [
        `The duration ${JSON.stringify(column)} ranges from ${min} to ${max}, so it may contain dates that were saved as numbers. ` +
          "If so, the risks will be wrong: subtract each patient's date of entry.",
      ]
    : [];
}
