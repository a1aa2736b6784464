/** How the graph of a table model ends, for each kind of label. */
import type { TableLabel } from '@murmuration/base';
import type { GraphBuilder } from './graph-builder.ts';

export interface TableHead {
  /** Scores per row. */
  readonly size: number;
  /** Adds the output that is trained. `scores` adds the network's last node, under a name. */
  addOutput(graph: GraphBuilder, scores: (name: string) => string): void;
}

const classHead = ({ classes }: Extract<TableLabel, { classes: unknown }>): TableHead => ({
  size: classes.length,
  addOutput: (graph, scores) => graph.output(scores('logits'), 'float32', ['batch', classes.length]),
});

/** A softplus link keeps a value above −`zero`. A log link would explode beyond the range of the training rows. */
function above(graph: GraphBuilder, score: string, zero: number): string {
  const positive = graph.node('Softplus', [graph.node('Add', [score, graph.float32(zero)])]);
  return graph.node('Sub', [positive, graph.float32(zero)], {}, 'value');
}

const numberHead = ({ center, scale, nonnegative }: Extract<TableLabel, { scale: unknown }>): TableHead => ({
  size: 1,
  addOutput(graph, scores) {
    const value = nonnegative ? above(graph, scores('score'), center / scale) : scores('value');
    graph.output(value, 'float32', ['batch', 1]);
  },
});

export const tableHeadOf = (label: TableLabel): TableHead =>
  'classes' in label ? classHead(label) : numberHead(label);
