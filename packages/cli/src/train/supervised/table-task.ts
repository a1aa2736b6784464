import { createRandom, type SettingsOf } from '@murmuration/base';
import { freshNonce } from '@murmuration/peer';
import { settledDataPaths } from '../../commands/data-paths.ts';
import { dataSettingsIn } from '../../commands/options.ts';
import { printError } from '../../print-error.ts';
import { printable } from '../../terminal/text-width.ts';
import { counted } from '../../words/format.ts';
import { refusal } from './refusal.ts';
import { labelRow, schemaOf } from './table-schema.ts';
import type { TaskMaker } from './task.ts';

/** An MLP on the numbers and categories of a table, trained from scratch. */
export const tableTask: TaskMaker = async (model, options) => {
  if (model !== undefined || (options.label === undefined && options.schema === undefined)) return undefined;
  const { columns, label, leftOut } = await schemaOf(options);
  const left = leftOut.map(({ name, reason }) => printable(`${name || 'unnamed'} (${reason})`));
  if (columns.length === 0)
    throw refusal(
      `Cannot train on this table: it has no column of numbers or categories beside the label. ` +
        (left.length > 0 ? `Left out: ${left.join(', ')}. ` : '') +
        'Declare the columns with --schema, or name an encoder for text: murmur train MODEL --data FILE --label COLUMN.',
    );
  const data: SettingsOf<'table'> = { kind: 'table', columns: [...columns], label };
  if (options.data) {
    // Before the run exists, since the remedy may be another schema.
    const { encodeTable } = await import('@murmuration/datasets');
    const unit = options.privacy ? options.privacy.unit : undefined;
    await encodeTable(settledDataPaths(options.data), data, { ...dataSettingsIn(options), unit });
  }
  if (options.schema === undefined)
    printError(
      'The schema comes from your data: column names, categories and coarsely rounded scaling become known to ' +
        'all peers. To avoid that, create the run with --schema FILE.',
    );
  const { prepareTraining } = await import('@murmuration/autodiff');
  const { tableHiddenWidths, tableMlp } = await import('@murmuration/onnx');
  const { model: graph, parameters } = prepareTraining(tableMlp(data, createRandom(freshNonce())), {
    loss: { kind: 'classes' in label ? 'cross-entropy' : 'mse' },
    trains: { kind: 'all' },
  });
  const names = columns.map((column) =>
    printable(
      column.type === 'category' ? `${column.name} (${column.categories.length} categories)` : column.name,
    ),
  );
  return {
    recipe: 'table',
    name: `${label.name.slice(0, 48)} ${'classes' in label ? 'classifier' : 'regression'}`,
    model: { graph, parameters, isRandom: true, data },
    rows: [
      {
        name: 'model',
        parts: [
          `linear model plus an MLP of ${tableHiddenWidths.join(' and ')} units`,
          counted(parameters.length, 'parameter'),
        ],
      },
      labelRow(label),
      { name: 'columns', parts: names },
      ...(left.length > 0 ? [{ name: 'left out', parts: left }] : []),
    ],
  };
};
