import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Checkpoint, CheckpointTensor } from '../../checkpoint.ts';
import { continuingGraphOf, decoderIn } from '../../graph-of.ts';
import { ofDecoder } from '../../graphs/settings.ts';
import { marksOf, writeJson, writeSettings } from '../settings-files.ts';
import { usualForm } from '../usual-form.ts';
import { writeOnnx } from './write-onnx.ts';

export interface SaveOnnxOptions {
  /** The weights are in a file beside the graph if there are more bytes. */
  readonly fileBytesMax?: number | undefined;
  /** Ends it: the promise rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
}

/** Where transformers.js looks for the graph. */
const folderName = 'onnx';
const fileName = 'model.onnx';

/** What onnxruntime-genai wants to know: https://onnxruntime.ai/docs/genai/reference/config.html */
function genaiConfig(checkpoint: Checkpoint): unknown {
  const { heads, keyHeads, headWidth, width, layers } = decoderIn(checkpoint);
  const config = ofDecoder(checkpoint.config);
  const { bos_token_id: begin, eos_token_id: ends } = marksOf(checkpoint);
  const length = config.max_position_embeddings ?? config.n_positions;
  const [end] = [ends].flat();
  return {
    model: {
      type: 'decoder',
      vocab_size: config.vocab_size,
      context_length: length,
      bos_token_id: begin ?? end ?? 0,
      eos_token_id: ends ?? 0,
      pad_token_id: config.pad_token_id ?? end ?? 0,
      decoder: {
        session_options: { log_id: 'onnxruntime-genai', provider_options: [] },
        filename: `${folderName}/${fileName}`,
        head_size: headWidth,
        hidden_size: width,
        num_attention_heads: heads,
        num_key_value_heads: keyHeads,
        num_hidden_layers: layers.length,
        inputs: {
          input_ids: 'input_ids',
          attention_mask: 'attention_mask',
          position_ids: 'position_ids',
          past_key_names: 'past_key_values.%d.key',
          past_value_names: 'past_key_values.%d.value',
        },
        outputs: {
          logits: 'logits',
          present_key_names: 'present.%d.key',
          present_value_names: 'present.%d.value',
        },
      },
    },
    search: { max_length: length, past_present_share_buffer: false },
  };
}

/** The same tensors without values. */
const withoutValues = (tensors: Checkpoint['tensors']): ReadonlyMap<string, CheckpointTensor> =>
  new Map([...tensors].map(([name, tensor]) => [name, { ...tensor, read: () => new Float32Array() }]));

/**
 * Writes a model into a folder, which is there, for transformers.js and onnxruntime-genai: `onnx/model.onnx`, whose
 * inputs and outputs are those of `continuingGraphOf`, with settings and tokenizer. One weight is in memory at a time.
 * Adapters are not written. Throws `CheckpointError`.
 */
export async function saveOnnx(
  folder: string,
  checkpoint: Checkpoint,
  { fileBytesMax, signal }: SaveOnnxOptions = {},
): Promise<void> {
  const plain = { tokenizer: checkpoint.tokenizer, ...usualForm(checkpoint), adapters: [] };
  const model = continuingGraphOf({ ...plain, tensors: withoutValues(plain.tensors) });
  const { graph } = model;
  const taken = new Set(graph.initializers.map(({ name }) => name));
  await mkdir(join(folder, folderName));
  const beside = await writeOnnx(
    join(folder, folderName, fileName),
    {
      ...model,
      graph: { ...graph, initializers: graph.initializers.filter(({ name }) => !plain.tensors.has(name)) },
    },
    {
      tensors: new Map([...plain.tensors].filter(([name]) => taken.has(name))),
      signal,
      bytesMax: fileBytesMax,
    },
  );
  await writeSettings(folder, plain, {
    'transformers.js_config': {
      dtype: 'fp32',
      ...(beside !== undefined && { use_external_data_format: true }),
    },
  });
  await writeJson(join(folder, 'genai_config.json'), genaiConfig(plain));
}
