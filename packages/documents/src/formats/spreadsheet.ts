/** The visible cells of an Excel workbook. Each sheet is a table of its own. */

import { Withheld } from '../content/findings.ts';
import { sampledRecords } from '../defaults.ts';
import { Ambiguous, LeftOut } from '../errors.ts';
import { hasPasswordHeader } from '../secrets/private-files.ts';
import { isWorkbook, visibleSheets } from './excel-sheets.ts';
import type { Format, FormatOptions } from './format.ts';
import { textsOfRecords } from './records.ts';
import type { Sheet } from './sheet.ts';
import { recordsOfRows } from './table.ts';
import { unsavedFormula } from './table-cell.ts';
import type { Row } from './table-delimiter.ts';

/** The first piece has enough rows to find the header in. */
async function* rowsOf(sheet: Sheet, { findings }: FormatOptions): AsyncGenerator<readonly Row[]> {
  let held: readonly Row[] = [];
  let isFirst = true;
  function take(): readonly Row[] {
    const [rows, kind] = [held, 'list of credentials'];
    if (isFirst && hasPasswordHeader(rows) && findings.leavesOut(kind, 'whole file'))
      throw new Withheld(kind, findings);
    [held, isFirst] = [[], false];
    return rows;
  }
  for await (const some of sheet.rows()) {
    held = held.concat(
      some.map((cells) => cells.map((cell) => (cell === unsavedFormula ? '' : String(cell)))),
    );
    if (held.length >= sampledRecords) yield take();
  }
  yield take();
}

export const spreadsheet: Format = {
  name: 'table (Excel)',
  matches: async (file, { isAsReleased }) => !isAsReleased && (await isWorkbook(file)),
  async *read(file, options) {
    const { findings, rows } = options;
    const left: { readonly name: string | undefined; readonly error: LeftOut }[] = [];
    const samples: (typeof rows.sample)[] = [];
    let hasTexts = false;
    for (const sheet of await visibleSheets(file, undefined, (where) =>
      findings.leavesOut('hidden text', where),
    )) {
      let hasBegun = false;
      rows.sample = undefined;
      try {
        for await (const texts of textsOfRecords(
          recordsOfRows(rowsOf(sheet, options), options, true),
          options,
        )) {
          [hasTexts, hasBegun] = [true, true];
          yield texts;
        }
      } catch (error) {
        if (hasBegun || error instanceof Withheld || !(error instanceof LeftOut)) throw error;
        if (rows.sample) left.push({ name: sheet.name, error });
      }
      samples.push(rows.sample);
    }
    rows.sample = samples.flatMap((sample) => sample ?? []);
    const asked = left.find(({ error }) => error instanceof Ambiguous && error.question === 'languages');
    if (!hasTexts) throw (asked ?? left[0])?.error ?? new LeftOut('a spreadsheet: no visible sheet has text');
    for (const { name, error } of left)
      findings.warnings.add(`the sheet ${JSON.stringify(name)} is skipped: ${error.message}.`);
  },
};
