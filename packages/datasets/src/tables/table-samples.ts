import type { SettingsOf } from '@murmuration/base';
import type { SampleReader } from '../batches/reader.ts';
import type { SamplesReport } from '../batches/reports.ts';
import type { Column } from '../batches/rows/column.ts';
import type { RowMarks } from '../batches/rows/row-marks.ts';
import { readRowData } from '../batches/rows/row-samples.ts';
import { type EncodedTable, encodeTable } from './encode-table.ts';

/** What a site is shown of its own table. */
export const remarksOn = ({
  patients,
  warnings,
}: EncodedTable): Pick<SamplesReport, 'patients' | 'warnings'> => ({
  ...(patients && { patients: { column: patients.column, count: patients.count } }),
  ...(warnings.length > 0 && { warnings }),
});

/** A table as a run's samples. */
export const tableReader = {
  async read(from, schema) {
    const tables = new WeakMap<readonly Column[], EncodedTable>();
    let own: EncodedTable | undefined;
    const data = await readRowData({
      ...from,
      async open(paths, onSkipped, request) {
        // Only a split needs the privacy unit, so a test set may lack its column.
        const unit = request?.part === 'all' ? undefined : from.unit;
        const table = await encodeTable(paths, schema, {
          ...from,
          field: request?.field ?? from.field,
          unit,
          hidesCells: true,
          withExactRows: from.withExactRows && !request,
          patient: unit === undefined && from.unit !== 'row' ? from.unit : undefined,
          isTestSet: request?.part === 'all',
        });
        if (table.skipped) onSkipped?.(table.skipped);
        if (request) request.onRemarks?.(remarksOn(table));
        else own = table;
        tables.set(table.columns, table);
        return table.columns;
      },
      marksOf:
        from.unit === undefined ? undefined : async (columns) => tables.get(columns)?.marks as RowMarks,
      labelsOf: (columns) => schema.reading && tables.get(columns)?.labels,
      groupsOf: (columns) => tables.get(columns)?.groups,
      patientsOf: (columns) => tables.get(columns)?.patients?.marks,
    });
    return {
      ...data,
      exactRows: own?.exactRows,
      samples: data.samples && { ...data.samples, ...(own && remarksOn(own)), isTable: true },
    };
  },
} satisfies SampleReader<SettingsOf<'table'>>;
