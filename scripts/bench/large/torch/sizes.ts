/** The models that both sides train. */
import { type GptConfig, gpt, int, type Model, parametersKey, parametersOf } from '@murmuration/graph';

export interface Size {
  readonly config: GptConfig;
  readonly batch: number;
  /** Tokens of a sample; at most the context. */
  readonly used: number;
  readonly tied: boolean;
  /** Of a round. */
  readonly steps: number;
}

export const sizes: Readonly<Record<string, Size>> = {
  '5M': {
    config: { vocabulary: 260, context: 128, width: 256, layers: 6, heads: 8 },
    batch: 16,
    used: 128,
    tied: false,
    steps: 10,
  },
  '124M': {
    config: { vocabulary: 50_257, context: 1_024, width: 768, layers: 12, heads: 12 },
    batch: 4,
    used: 256,
    tied: true,
    steps: 5,
  },
};

/** gpt with the token embedding as output head, as GPT-2 has it. */
function tieHead(model: Model): Model {
  const head = 'head.weight';
  const nodes = model.graph.nodes.map((node) =>
    node.inputs.includes(head)
      ? { ...node, inputs: [node.inputs[0] ?? '', 'embedding.token'], attributes: { transB: int(1) } }
      : node,
  );
  const inputs = model.graph.inputs.filter(({ name }) => name !== head);
  const parameters = parametersOf(model).filter(({ name }) => name !== head);
  const metadata = { ...model.metadata, [parametersKey]: JSON.stringify(parameters) };
  return { ...model, metadata, graph: { ...model.graph, nodes, inputs } };
}

export const modelOf = ({ config, tied }: Size): Model => (tied ? tieHead(gpt(config)) : gpt(config));
