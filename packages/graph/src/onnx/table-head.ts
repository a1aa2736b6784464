import type { GraphBuilder } from './graph-builder.ts';
import type { ValueInfo } from './model.ts';

/** How the graph of a table model ends. */
export interface TableHead {
  /** What the model is called. */
  readonly noun: string;
  /** Scores per row. */
  readonly size: number;
  /** The loss to attach, or `output` if the graph has its own. */
  readonly loss: 'cross-entropy' | 'mse' | 'output';
  /** Adds the output that is trained. `scores` adds the network's last node, under a name. */
  addOutput(graph: GraphBuilder, scores: (name: string) => string): void;
  /** What an export returns in place of that output. The prediction comes first, and is named after the label. */
  exportedOutputs(graph: GraphBuilder, output: string): readonly ValueInfo[];
}
