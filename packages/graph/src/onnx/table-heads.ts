/** How the graph of a table model ends, for each kind of label. */

import type { SettingsOf, TableLabel } from '@murmuration/base';
import type { GraphBuilder } from './graph-builder.ts';
import { hazardHead } from './hazard-head.ts';
import { int, ints, ml, texts } from './model.ts';
import type { TableHead } from './table-head.ts';

const classHead = ({ name, classes }: Extract<TableLabel, { classes: unknown }>): TableHead => ({
  noun: 'classifier',
  size: classes.length,
  loss: 'cross-entropy',
  addOutput: (graph, scores) => graph.output(scores('logits'), 'float32', ['batch', classes.length]),
  exportedOutputs(graph, logits) {
    const index = graph.node('ArgMax', [logits], { axis: int(1), keepdims: int(0) });
    const names = { keys_int64s: ints([...classes.keys()]), values_strings: texts(classes) };
    const likeliest = graph.node('LabelEncoder', [index], names, name, ml.domain);
    const probabilities = graph.node('Softmax', [logits], { axis: int(1) }, 'probabilities');
    return [
      { name: likeliest, type: 'uint8', isString: true, shape: ['batch'] },
      { name: probabilities, type: 'float32', shape: ['batch', classes.length] },
    ];
  },
});

/** A softplus link keeps a value above −`zero`. A log link would explode beyond the range of the training rows. */
function above(graph: GraphBuilder, score: string, zero: number): string {
  const positive = graph.node('Softplus', [graph.node('Add', [score, graph.float32(zero)])]);
  return graph.node('Sub', [positive, graph.float32(zero)], {}, 'value');
}

const numberHead = ({
  name,
  center,
  scale,
  nonnegative,
}: Extract<TableLabel, { scale: unknown }>): TableHead => ({
  noun: 'regression',
  size: 1,
  loss: 'mse',
  addOutput(graph, scores) {
    const value = nonnegative ? above(graph, scores('score'), center / scale) : scores('value');
    graph.output(value, 'float32', ['batch', 1]);
  },
  exportedOutputs(graph, value) {
    const scaled = graph.node('Mul', [
      graph.node('Squeeze', [value, graph.int64s([1])]),
      graph.float32(scale),
    ]);
    // Rounding may leave the link's lowest values just below 0.
    const bounded = nonnegative ? graph.node('Max', [scaled, graph.float32(-center)]) : scaled;
    const unscaled = graph.node('Add', [bounded, graph.float32(center)], {}, name);
    return [{ name: unscaled, type: 'float32', shape: ['batch'] }];
  },
});

export function tableHeadOf({ label, survival }: SettingsOf<'table'>): TableHead {
  if (survival) return hazardHead(label.name, survival);
  return 'classes' in label ? classHead(label) : numberHead(label);
}
