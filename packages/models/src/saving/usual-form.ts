import type { Checkpoint, CheckpointAdapter, CheckpointTensor } from '../checkpoint.ts';
import { architectureOf } from '../graph-of.ts';
import { ofDecoder } from '../graphs/settings.ts';

/** What is written to files: a decoder alone. */
export interface PlainDecoder {
  readonly config: Checkpoint['config'];
  readonly tensors: ReadonlyMap<string, CheckpointTensor>;
  readonly adapters: readonly CheckpointAdapter[];
}

export const lastPart = (name: string): string => name.slice(name.lastIndexOf('.') + 1);

/** Classes of models that see, too, by those of their decoders. */
const decoderClass = (name: unknown): unknown =>
  typeof name === 'string'
    ? name.replace(/^Mistral3For/, 'Ministral3For').replace(/ForConditionalGeneration$/, 'ForCausalLM')
    : name;

/**
 * A checkpoint as `transformers` saves such a model today: older files have other names of weights, or masks beside
 * them, and the decoder may be a part of a model that sees. Throws `CheckpointError` `unknown-architecture`.
 */
export function usualForm({ config, tensors, adapters = [] }: Checkpoint): PlainDecoder {
  const { roots, embedding, heads, beside } = architectureOf(config).weights;
  const root = roots.find((each) => tensors.has(`${each}${embedding}.weight`)) ?? '';
  const table = `${root}${embedding}.weight`;
  const headOf = (name: string): string | undefined => heads.find((head) => name === `${head}.weight`);
  const decoder = ofDecoder(config);
  const hasHead = decoder.tie_word_embeddings !== true && [...tensors.keys()].some(headOf);
  const usualName = (name: string): string => {
    const head = headOf(name);
    return head === undefined ? `${roots[0]}${name.slice(root.length)}` : `${lastPart(head)}.weight`;
  };
  const isWritten = (name: string): boolean => !beside?.test(name) && (hasHead || !headOf(name));
  const { text_config: _, vision_config: __, audio_config: ___, _name_or_path: ____, ...settings } = decoder;
  return {
    config: {
      ...settings,
      ...(Array.isArray(config.architectures) && { architectures: config.architectures.map(decoderClass) }),
      tie_word_embeddings: !hasHead,
    },
    tensors: new Map(
      [...tensors].flatMap(([name, tensor]) => (isWritten(name) ? [[usualName(name), tensor] as const] : [])),
    ),
    // A tied head has the embedding's weight; the adapter is the head's alone.
    adapters: adapters.map((adapter) => ({
      ...adapter,
      weight: adapter.weight === table ? `${heads[0]}.weight` : usualName(adapter.weight),
    })),
  };
}
