import { assert, createLayout, type ProbeSettings, probeLimits, type TensorSlot } from '@murmuration/base';
import { stateLength } from '@murmuration/delta';
import { adaptersOf, type ParameterDeclaration, parametersKey, parametersOf } from '@murmuration/graph';
import type { Classifier } from '@murmuration/models';
import type { RunModel } from '@murmuration/peer';

export type Weights = Omit<RunModel, 'data'>;

const stateName = 'murmuration.probe';

type Head = Pick<Classifier, 'head' | 'tensors'>;

/** Of the output layer, whose weight and bias end the head. */
export const outputShapeOf = ({ head, tensors }: Head): readonly number[] =>
  tensors.get(head.at(-2) ?? '')?.shape ?? [];

export function fitsProbe(classifier: Head): boolean {
  const [classes = 0, width = 0] = outputShapeOf(classifier);
  return classes <= probeLimits.classes && width <= probeLimits.width;
}

/**
 * Lets blocks compute the output layer, whose weight and bias `head` names. All else that trains must be LoRA. The probe's state
 * is declared as a running statistic that no node reads, so optimizers and sparse deltas leave it out.
 */
export function withProbe(
  weights: Weights,
  head: readonly string[],
  given: Pick<ProbeSettings, 'radius' | 'offset' | 'multiple' | 'normalized'>,
): Weights {
  const { graph: model, parameters: trained = [] } = weights;
  const declarations = parametersOf(model);
  const { slots, length: state } = createLayout(declarations);
  function slotOf(name: string | undefined): TensorSlot {
    const slot = slots.find((each) => each.name === name);
    assert(slot, `${name} trains`);
    return slot;
  }
  const [weight, bias] = [slotOf(head[0]), slotOf(head[1])];
  const [classes = 0, width = 0] = weight.shape;
  const adapters = adaptersOf(model).map(({ b }) => ({ start: slotOf(b).offset, length: slotOf(b).length }));
  const probe = { classes, width, ...given, weight: weight.offset, bias: bias.offset, adapters, state };
  const shape = [stateLength(probe)];
  const declared: ParameterDeclaration = {
    name: stateName,
    shape,
    initial: { kind: 'constant', value: 0 },
    decays: false,
    update: { kind: 'average', momentum: 0 },
  };
  const parameters = new Float32Array(state + stateLength(probe));
  parameters.set(trained);
  return {
    ...weights,
    graph: {
      ...model,
      graph: { ...model.graph, inputs: [...model.graph.inputs, { name: stateName, type: 'float32', shape }] },
      metadata: { ...model.metadata, [parametersKey]: JSON.stringify([...declarations, declared]) },
    },
    parameters,
    probe,
  };
}
