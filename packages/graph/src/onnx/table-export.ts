/** A trained table model with its preprocessing, which `tables/encodings.ts` in `datasets` does for training. */
import {
  areCodes,
  minusSigns,
  missingCodesOf,
  type SettingsOf,
  type TableColumn,
  type TableReading,
  tableClip,
  withColumnsReading,
} from '@murmuration/base';
import { createGraphBuilder, type GraphBuilder } from './graph-builder.ts';
import { int, ints, type Model, ml, texts, type ValueInfo } from './model.ts';
import { renameGraph } from './subgraphs.ts';
import { tableHeadOf } from './table-heads.ts';
import { castTo } from './tensor-data.ts';

/** The metadata key of the schema, as JSON. */
const schemaKey = 'murmuration.table';

const asFloat = (graph: GraphBuilder, value: string): string =>
  graph.node('Cast', [value], castTo('float32'));
const asColumn = (graph: GraphBuilder, value: string): string =>
  graph.node('Unsqueeze', [value, graph.int64s([1])]);

const paddings = ['', '0', '00', '000', '0000'] as const;
const booleans: readonly string[] = ['false', 'true'];

/** What training reads as the same number: `38.9`, `038.90` and `38,9`, or `1` and `true`. */
function numeralsOf(name: string): readonly string[] {
  const truth = booleans.indexOf(name.toLowerCase());
  const [, sign, whole, fraction = ''] =
    /^\+?(-?)0*(\d+)(?:[.,](\d*?)0*)?$/.exec(truth < 0 ? name : `${truth}`) ?? [];
  if (whole === undefined) return [];
  const ends = paddings.flatMap((zeros) => [`.${fraction}${zeros}`, `,${fraction}${zeros}`]);
  return [
    ...paddings.flatMap((zeros) =>
      (fraction ? ends : ['', ...ends]).map((end) => `${sign}${zeros}${whole}${end}`),
    ),
    ...booleans.filter((_, value) => value === Number(`${sign}${whole}.${fraction}`)),
  ];
}

function casesOf(name: string): readonly string[] {
  const lower = name.toLowerCase();
  return [name, lower, name.toUpperCase(), lower.replace(/^./u, (first) => first.toUpperCase())];
}

/** LabelEncoder compares bytes, so the usual spellings of each category are listed. Its own spelling wins. */
function spellingsOf(categories: readonly string[], reading: TableReading): ReadonlyMap<string, number> {
  const isWritten = reading && areCodes(categories);
  const others = categories.flatMap((name, index) =>
    [
      name,
      name.normalize('NFD'),
      ...(isWritten ? [] : numeralsOf(name)),
      ...(reading && minusSigns.includes(name) ? minusSigns : []),
    ]
      .flatMap(casesOf)
      .map((spelling) => [spelling, index] as const),
  );
  return new Map([...others, ...categories.map((name, index) => [name, index] as const)]);
}

function featuresOf(graph: GraphBuilder, column: TableColumn, reading: TableReading): readonly string[] {
  if (column.type === 'number') {
    const value = asColumn(graph, column.name);
    const isMissing = missingCodesOf(column, reading).reduce(
      (others, code) => graph.node('Or', [others, graph.node('Equal', [value, graph.float32(code)])]),
      graph.node('IsNaN', [value]),
    );
    const centered = graph.node('Sub', [value, graph.float32(column.center)]);
    const scaled = graph.node('Div', [centered, graph.float32(column.scale)]);
    const known = graph.node('Where', [isMissing, graph.float32(0), scaled]);
    return [
      graph.node('Clip', [known, graph.float32(-tableClip), graph.float32(tableClip)]),
      asFloat(graph, isMissing),
    ];
  }
  if (column.type !== 'category') throw new TypeError(`A column of type ${column.type} has no graph.`);
  const spellings = spellingsOf(column.categories, reading);
  const codes = { keys_strings: texts([...spellings.keys()]), values_int64s: ints([...spellings.values()]) };
  const index = graph.node(
    'LabelEncoder',
    [column.name],
    { ...codes, default_int64: int(-1) },
    undefined,
    ml.domain,
  );
  return [
    asFloat(
      graph,
      graph.node('Equal', [asColumn(graph, index), graph.int64s([...column.categories.keys()])]),
    ),
  ];
}

/**
 * Gives a trained `tableNetwork` one input of shape [batch] for each column: float32 with NaN where it is missing, or
 * strings, of which unknown ones count as missing. It returns the class name and `probabilities`, or the value in the
 * label's unit.
 */
export function withRawColumns(trained: Model, settings: SettingsOf<'table'>): Model {
  const schema = withColumnsReading(settings);
  const inputs = schema.columns.map(
    ({ name, type }): ValueInfo =>
      type === 'number'
        ? { name, type: 'float32', shape: ['batch'] }
        : { name, type: 'uint8', isString: true, shape: ['batch'] },
  );
  const before = createGraphBuilder('table');
  for (const { name, type } of inputs) before.input(name, type, ['batch']);
  const parts = schema.columns.flatMap((column) => featuresOf(before, column, schema.reading));
  const features = before.node('Concat', parts, { axis: int(1) });
  const [input] = trained.graph.inputs;
  // Columns may have any name, such as `value`, but none begins with a space.
  const inner = renameGraph(trained.graph, (name) => (name === input?.name ? features : ` ${name}`));
  const { nodes, initializers } = before.graph();
  const graph = createGraphBuilder('table', {
    ...trained,
    opsets: { ...trained.opsets, [ml.domain]: ml.version },
    graph: {
      name: 'table',
      inputs,
      outputs: [],
      nodes: [...nodes, ...inner.nodes.map((node) => ({ ...node, name: ` ${node.name}` }))],
      initializers: [...initializers, ...inner.initializers],
    },
  });
  const outputs = tableHeadOf(schema).exportedOutputs(graph, (inner.outputs[0] as ValueInfo).name);
  const model = graph.model({ [schemaKey]: JSON.stringify(schema) });
  return { ...model, graph: { ...model.graph, outputs } };
}
