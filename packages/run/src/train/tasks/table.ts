import { classNamesOf, createRandom, namesInWords, type SettingsOf, weightsSeedOf } from '@murmuration/base';
import { hasClearEvent, type TableSchema } from '@murmuration/datasets';
import { prepareTraining, tableHeadOf, tableNetwork } from '@murmuration/graph';
import { checkPlan, freshNonce } from '@murmuration/peer';
import { exampleTableOf } from '../../create/private-data.ts';
import { notify, warn } from '../../create/progress.ts';
import { labelInNameMax, type Request } from '../../create/request.ts';
import { badOption } from '../../errors.ts';
import { withDuration } from '../../prepare/with-duration.ts';
import { tableRecipe } from '../recipes/table.ts';
import { checkTable, schemaOf } from '../recipes/table-schema.ts';
import type { PreparedTask, Task } from './task.ts';

async function checkEvent(request: Request, data: SettingsOf<'table'>): Promise<void> {
  const classes = classNamesOf(data);
  if (classes?.length !== 2 || request.classes || hasClearEvent(classes)) return;
  if (request.schema !== undefined && !(await exampleTableOf(request))) return;
  throw badOption(
    `Cannot tell which of ${namesInWords(classes)} is the event, whose risk the model reports. Name it second: --classes OTHER,EVENT.`,
  );
}

/** `adapt` changes the settings that the schema gives. */
async function prepareTable(
  request: Request,
  adapt: (data: SettingsOf<'table'>, leftOut: TableSchema['leftOut']) => SettingsOf<'table'>,
): Promise<PreparedTask> {
  const { columns, label, patient, leftOut } = await schemaOf(request);
  const read: SettingsOf<'table'> = {
    kind: 'table',
    reading: 2,
    ...(patient && { patient }),
    columns: [...columns],
    label,
  };
  const data = adapt(read, leftOut);
  const left = leftOut.map(({ name, reason }) => `${name || 'unnamed'} (${reason})`);
  if (data.columns.length === 0)
    throw badOption(
      `Cannot train on this table: it has no column of numbers or categories beside the label. ` +
        (left.length > 0 ? `Left out: ${left.join(', ')}. ` : '') +
        'Declare the columns with --schema, or name an encoder for text: murmur train MODEL --data FILE --label COLUMN.',
    );
  await checkEvent(request, data);
  const split = await checkTable(request, data);
  if (request.schema === undefined)
    notify(
      request,
      'The schema comes from your data: column names, categories and coarsely rounded scaling become known to ' +
        'all peers. To avoid that, create the run with --schema FILE.',
    );
  const { architecture, description, recipe } = tableRecipe(request, data);
  const { noun, loss } = tableHeadOf(data);
  const network = tableNetwork(data, architecture, createRandom(weightsSeedOf(request, freshNonce())));
  const { model: graph, parameters } = prepareTraining(network, {
    loss: { kind: loss },
    trains: { kind: 'all' },
  });
  const name = `${label.name.slice(0, labelInNameMax)} ${noun}`;
  return {
    model: { graph, parameters, isRandom: true, data },
    recipe: { name, ...recipe },
    facts: {
      model: description,
      leftOut,
      ...split,
    },
  };
}

/** An MLP on the numbers and categories of a table, trained from scratch. */
export const table: Task = {
  matches: ({ model, label, schema }) => model === undefined && (label ?? schema) !== undefined,
  prepare: (request) => prepareTable(request, (data) => data),
};

export const survival: Task = {
  matches: ({ duration, horizon }) => (duration ?? horizon) !== undefined,
  async prepare(request) {
    if (request.duration === undefined || !table.matches(request))
      throw badOption(
        'Cannot train a survival model: it needs an event and a duration, and no base model. ' +
          'Use murmur train --data FILE --label EVENT --duration TIME.',
      );
    const allowsCompeting = request.plan !== undefined && !checkPlan(request.plan).training;
    return prepareTable(request, (data, leftOut) =>
      withDuration(data, leftOut, { ...request, allowsCompeting }, (warning) => warn(request, warning)),
    );
  },
};
