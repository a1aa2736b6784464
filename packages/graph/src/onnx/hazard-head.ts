/**
 * A discrete-time hazard model with proportional odds (Cox 1972; Gensheimer & Narasimhan 2019). The log-odds of the event in an
 * interval are the row's score plus the interval's baseline. Unlike Cox's partial likelihood, the loss compares no two rows.
 */
import type { SettingsOf } from '@murmuration/base';
import type { GraphBuilder } from './graph-builder.ts';
import { float32Tensor, int } from './model.ts';
import type { TableHead } from './table-head.ts';
import { castTo } from './tensor-data.ts';

/** The first baseline is a constant hazard, which sums to this within the usual follow-up. */
const firstCumulativeHazard = 0.3;

const startsOf = (times: readonly number[]): readonly number[] => [0, ...times.slice(0, -1)];

/**
 * A row's binary cross-entropy, summed over the intervals that it enters. The one in which it is censored counts by the share that
 * it survived, as in a life table. An event after the last time is censored there.
 */
function addLoss(graph: GraphBuilder, logits: string, times: readonly number[]): string {
  const op = (operator: string, ...inputs: readonly string[]): string => graph.node(operator, inputs);
  const list = (value: readonly number[]): string =>
    graph.node('Constant', [], { value_floats: { kind: 'floats', value } });
  const asFloat = (value: string): string => graph.node('Cast', [value], castTo('float32'));
  const event = op('Unsqueeze', asFloat(graph.input('targets', 'int64', ['batch'])), graph.int64s([1]));
  const duration = graph.input('durations', 'float32', ['batch', 1]);
  const [starts, ends] = [list(startsOf(times)), list(times)];
  // The first interval includes time 0.
  const enters = op('Greater', duration, list(startsOf(times).with(0, -1)));
  const isLast = asFloat(op('And', enters, op('LessOrEqual', duration, ends)));
  const passed = op('Div', op('Sub', duration, starts), op('Sub', ends, starts));
  const atRisk = op('Max', op('Min', passed, graph.float32(1)), op('Mul', event, isLast));
  const terms = op(
    'Sub',
    op('Mul', op('Softplus', logits), atRisk),
    op('Mul', op('Mul', logits, event), isLast),
  );
  return graph.node('ReduceMean', [op('ReduceSum', terms, graph.int64s([1]))], { keepdims: int(0) }, 'loss');
}

export const hazardHead = (
  name: string,
  { duration, times, horizon }: NonNullable<SettingsOf<'table'>['survival']>,
): TableHead => ({
  noun: 'survival model',
  size: 1,
  loss: 'output',
  addOutput(graph, scores) {
    const rate = firstCumulativeHazard / Math.max(duration.center, duration.scale);
    const first = Float32Array.from(startsOf(times), (start, at) =>
      Math.log(rate * ((times[at] as number) - start)),
    );
    const baseline = graph.initializer(float32Tensor('baseline.bias', first));
    const logits = graph.node('Add', [scores('score'), baseline], {}, 'logits');
    graph.output(logits, 'float32', ['batch', times.length]);
    graph.output(addLoss(graph, logits, times), 'float32', []);
  },
  exportedOutputs(graph, logits) {
    const cumulative = graph.node('CumSum', [graph.node('Softplus', [logits]), graph.int64(1)]);
    const survival = graph.node('Exp', [graph.node('Neg', [cumulative])]);
    const risks = graph.node('Sub', [graph.float32(1), survival], {}, 'risks');
    const risk = graph.node('Gather', [risks, graph.int64(times.indexOf(horizon))], { axis: int(1) }, name);
    return [
      { name: risk, type: 'float32', shape: ['batch'] },
      { name: risks, type: 'float32', shape: ['batch', times.length] },
    ];
  },
});
