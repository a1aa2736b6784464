import { FactError } from '@murmuration/base';
import {
  allNodes,
  type Constant,
  type ConstantKind,
  checkModel as checkValidity,
  countOf,
  type Dimension,
  type Model,
  operatorSupport,
  parametersOf,
  prepareTraining,
  usedValues,
  type ValueInfo,
} from '@murmuration/graph';
import { knownOf, type TrainingOptions, trainingRequest } from '@murmuration/run';
import { formatCount } from '@murmuration/system/command';
import { downloadModels } from '../terminal/preparation-view.ts';
import { formatTable } from '../terminal/table.ts';
import { sayWrapped } from '../terminal/wrap-line.ts';
import { printable, printableLines } from '../words/text-width.ts';
import { tieText } from './training-options.ts';

/** Options of `model show`, which `model check` has too. */
export interface ShowOptions extends TrainingOptions {
  readonly json: boolean;
}

const shapeText = (shape: readonly Dimension[] | undefined): string =>
  shape ? `[${shape.join(', ')}]` : 'any shape';

const listed = (title: string, values: readonly ValueInfo[]): string =>
  values
    .map(({ name, type, shape }, index) =>
      printable(`${(index === 0 ? title : '').padEnd(10)}${name}  ${type} ${shapeText(shape)}`),
    )
    .join('\n');

const supportWords = {
  rule: 'gradient',
  none: 'non-differentiable',
  unsupported: 'no gradient rule',
  foreign: 'unknown: a run would reject it',
} as const;

const constantWords: Readonly<Record<ConstantKind, string>> = {
  mask: 'a mask',
  'sines-and-cosines': 'sinusoidal position encodings',
  frequencies: 'frequencies',
  distances: 'a relative position bias',
  'first-state': 'a zero initial state',
  normalization: 'input normalization',
  'whole-numbers': 'integers, such as a grid',
};

const constantsText = (constants: readonly Constant[]): string =>
  `constants (not trainable): ${constants
    .map(({ name, kind }) => printable(`${name}, ${constantWords[kind]}`))
    .join('; ')}`;

/** A file's operators with their counts and what gradients they have, the most frequent first. */
export function operatorRows(model: Model) {
  return [...Map.groupBy(allNodes(model), ({ operator, domain }) => `${domain}:${operator}`).values()]
    .map((nodes) => {
      const { operator, domain } = nodes[0] as (typeof nodes)[number];
      return { operator, domain, count: nodes.length, support: operatorSupport({ operator, domain }) };
    })
    .toSorted((left, right) => right.count - left.count || (left.operator < right.operator ? -1 : 1));
}

async function prepare(file: string, options: ShowOptions) {
  const { checkTokenizer, readModelWithTokenizer } = await import('@murmuration/training');
  const request = trainingRequest(options);
  const { model, tokenizer } = readModelWithTokenizer(file, request.text ? options.tokenizer : undefined);
  checkValidity(model);
  try {
    const prepared = prepareTraining(model, request);
    if (request.text) checkTokenizer(prepared.model, file, options.tokenizer, tokenizer);
    return { model, prepared };
  } catch (error) {
    if (!(error instanceof FactError)) throw error;
    return { model, reason: error.message };
  }
}

/** How many nodes read each weight: several where the file shares it. */
function readersOf(model: Model): ReadonlyMap<string, number> {
  const readers = new Map<string, number>();
  for (const node of model.graph.nodes)
    for (const name of usedValues(node)) readers.set(name, (readers.get(name) ?? 0) + 1);
  return readers;
}

/** Names come from the file, which may be anybody's. */
const say = (text: string): void => console.log(printableLines(text));

const operatorTable = (operators: ReturnType<typeof operatorRows>): string =>
  formatTable(
    ['operator', 'nodes', 'gradient'],
    operators.map(({ operator, domain, count, support }) => [
      domain === '' ? operator : `${domain}:${operator}`,
      String(count),
      supportWords[support],
    ]),
    ['left', 'right', 'left'],
  );

/** Inputs, outputs and operators of a file, and what would train. */
export async function showModel(name: string, typed: ShowOptions): Promise<void> {
  const { model: file, ...given } = await downloadModels({ ...typed, model: name });
  const options = await knownOf(file, given);
  const { model, prepared, reason } = await prepare(file, options);
  const operators = operatorRows(model);
  const { tied = [], constants = [] } = prepared ?? {};
  const trains = prepared ? parametersOf(prepared.model) : [];
  const readers = readersOf(prepared?.model ?? model);
  const trained = trains.reduce((sum, { shape }) => sum + countOf(shape), 0);
  const { inputs, outputs, initializers } = model.graph;
  const weights = initializers.filter(({ type }) => type === 'float32');
  const values = weights.reduce((sum, { data }) => sum + data.length, 0);
  const opset = model.opsets[''] ?? 0;
  if (options.json) {
    const shown = trains.map(({ name, shape, update }) => ({
      name,
      shape,
      readers: readers.get(name) ?? 0,
      ...(update && { update: update.kind }),
    }));
    console.log(
      JSON.stringify({
        producer: model.producer,
        opset,
        inputs,
        outputs,
        weights: weights.length,
        values,
        trains: shown,
        trained,
        tied,
        constants,
        operators,
        reason,
      }),
    );
    return;
  }
  say(printable(`file      ${file}, opset ${opset}${model.producer ? `, by ${model.producer}` : ''}`));
  say(listed('inputs', inputs));
  say(listed('outputs', outputs));
  say(`weights   ${weights.length} tensors, ${formatCount(values)} values\n`);
  say(operatorTable(operators));
  if (reason !== undefined) {
    sayWrapped(`\nCannot train this model: ${reason}`, 2);
    return;
  }
  say(`\n${formatCount(trained)} trainable parameters in ${trains.length} tensors:`);
  say(
    formatTable(
      ['parameter', 'shape', 'values', ''],
      trains.map(({ name, shape, update }) => [
        update ? `${name} (running statistic)` : name,
        shapeText(shape),
        formatCount(countOf(shape)),
        (readers.get(name) ?? 0) > 1 ? `read by ${readers.get(name)} nodes` : '',
      ]),
      ['left', 'right', 'right', 'left'],
    ),
  );
  for (const tie of tied) sayWrapped(tieText(tie), 2);
  if (constants.length > 0) sayWrapped(constantsText(constants), 2);
}
