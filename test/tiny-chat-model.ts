/** A Llama with random weights, a chat template and a token for each word of some texts, as a Hugging Face folder. */
import { mkdirSync } from 'node:fs';
import { createRandom } from '@murmuration/base';
import { saveFolder } from '@murmuration/models';

const special = ['<unk>', '<user>', '<assistant>', '<end>'];
const chat =
  "{% for m in messages %}<{{ m['role'] }}>{{ m['content'] }}<end>{% endfor %}{% if add_generation_prompt %}<assistant>{% endif %}";

export function tokenizerOf(text: string) {
  const words = [...special, ...new Set(text.match(/\w+|[^\w\s]/g))];
  const json = {
    added_tokens: special.map((content, id) => ({
      id,
      content,
      special: true,
      normalized: false,
      single_word: false,
      lstrip: false,
      rstrip: false,
    })),
    pre_tokenizer: { type: 'BertPreTokenizer' },
    model: {
      type: 'WordLevel',
      unk_token: '<unk>',
      vocab: Object.fromEntries(words.map((word, id) => [word, id])),
    },
  };
  return { file: Buffer.from(JSON.stringify(json)), vocabulary: words.length, end: 3, chat };
}

export async function writeTinyChatModel(
  folder: string,
  text: string,
  { width = 64, layers = 2, context = 64, weightMax = 0.15 } = {},
): Promise<void> {
  const tokenizer = tokenizerOf(text);
  const random = createRandom('tiny');
  const tensor = (shape: number[], draw: () => number) => {
    const values = Float32Array.from({ length: shape.reduce((a, b) => a * b) }, draw);
    return { shape, storage: 'float32', read: () => values };
  };
  const matrix = (rows: number, size: number) => tensor([rows, width], () => size * (2 * random.unit() - 1));
  const gain = () => tensor([width], () => 1);
  const products = ['q', 'k', 'v', 'o']
    .map((name) => `self_attn.${name}`)
    .concat('mlp.gate', 'mlp.up', 'mlp.down');
  const tensors = new Map([
    ['model.embed_tokens.weight', matrix(tokenizer.vocabulary, 1)],
    ['model.norm.weight', gain()],
    ['lm_head.weight', matrix(tokenizer.vocabulary, 0.5)],
  ]);
  for (const layer of Array.from({ length: layers }, (_, at) => `model.layers.${at}`)) {
    for (const name of products) tensors.set(`${layer}.${name}_proj.weight`, matrix(width, weightMax));
    for (const name of ['input', 'post_attention']) tensors.set(`${layer}.${name}_layernorm.weight`, gain());
  }
  const config = {
    model_type: 'llama',
    vocab_size: tokenizer.vocabulary,
    hidden_size: width,
    intermediate_size: width,
    num_hidden_layers: layers,
    num_attention_heads: 4,
    max_position_embeddings: context,
    tie_word_embeddings: false,
  };
  mkdirSync(folder, { recursive: true });
  await saveFolder(folder, { config, tensors, tokenizer });
}
