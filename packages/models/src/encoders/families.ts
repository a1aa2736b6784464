/** The supported text encoders. All have BERT's layers, under other names and with other classification heads. */
import type { SpecialTokens } from '@murmuration/tokenizer';
import { CheckpointError } from '../errors.ts';
import type { Config, SettingsForm } from '../graphs/settings.ts';

/** Names of a layer's weights, relative to the layer and without `.weight` and `.bias`. */
export type LayerNames = Readonly<
  Record<'query' | 'key' | 'value' | 'mixed' | 'attentionNorm' | 'up' | 'down' | 'outputNorm', string>
>;

export interface EncoderFamily {
  /** The class of `transformers` that an export names. */
  readonly classifierClass: string;
  readonly settings: SettingsForm;
  /** The prefix of the encoder's weights in a classifier. */
  readonly root: string;
  readonly layers: string;
  readonly layer: LayerNames;
  readonly hasTokenTypes: boolean;
  /** RoBERTa numbers the positions from the id of the padding token + 1. */
  readonly positionsFollowPadding: boolean;
  /** logits = output(activation(hidden(first token))). */
  readonly head: { readonly hidden: string; readonly activation: 'Tanh' | 'Relu'; readonly output: string };
  /** The defaults of the tokenizer's class, which older repositories do not write into their files. */
  readonly specialTokens: SpecialTokens;
}

const defaults = {
  hidden_act: 'gelu',
  layer_norm_eps: 1e-12,
  max_position_embeddings: 512,
  type_vocab_size: 2,
  pad_token_id: 0,
};

const bert: EncoderFamily = {
  classifierClass: 'BertForSequenceClassification',
  settings: { defaults },
  root: 'bert.',
  layers: 'encoder.layer',
  layer: {
    query: 'attention.self.query',
    key: 'attention.self.key',
    value: 'attention.self.value',
    mixed: 'attention.output.dense',
    attentionNorm: 'attention.output.LayerNorm',
    up: 'intermediate.dense',
    down: 'output.dense',
    outputNorm: 'output.LayerNorm',
  },
  hasTokenTypes: true,
  positionsFollowPadding: false,
  head: { hidden: 'bert.pooler.dense', activation: 'Tanh', output: 'classifier' },
  specialTokens: {
    cls_token: '[CLS]',
    sep_token: '[SEP]',
    pad_token: '[PAD]',
    unk_token: '[UNK]',
    mask_token: '[MASK]',
  },
};

const distilbert: EncoderFamily = {
  ...bert,
  classifierClass: 'DistilBertForSequenceClassification',
  settings: {
    defaults,
    names: {
      hidden_size: 'dim',
      intermediate_size: 'hidden_dim',
      num_attention_heads: 'n_heads',
      num_hidden_layers: 'n_layers',
      hidden_act: 'activation',
    },
  },
  root: 'distilbert.',
  layers: 'transformer.layer',
  layer: {
    query: 'attention.q_lin',
    key: 'attention.k_lin',
    value: 'attention.v_lin',
    mixed: 'attention.out_lin',
    attentionNorm: 'sa_layer_norm',
    up: 'ffn.lin1',
    down: 'ffn.lin2',
    outputNorm: 'output_layer_norm',
  },
  hasTokenTypes: false,
  head: { hidden: 'pre_classifier', activation: 'Relu', output: 'classifier' },
};

const roberta: EncoderFamily = {
  ...bert,
  classifierClass: 'RobertaForSequenceClassification',
  settings: { defaults: { ...defaults, pad_token_id: 1 } },
  root: 'roberta.',
  positionsFollowPadding: true,
  head: { hidden: 'classifier.dense', activation: 'Tanh', output: 'classifier.out_proj' },
  specialTokens: {
    bos_token: '<s>',
    eos_token: '</s>',
    cls_token: '<s>',
    sep_token: '</s>',
    pad_token: '<pad>',
    unk_token: '<unk>',
    mask_token: '<mask>',
  },
};

/** By `model_type`. */
const families: Readonly<Record<string, EncoderFamily>> = {
  bert,
  distilbert,
  roberta,
  'xlm-roberta': { ...roberta, classifierClass: 'XLMRobertaForSequenceClassification' },
};

/** Whether a `config.json` describes a supported text encoder. */
export const isEncoder = ({ model_type: type }: Config): boolean =>
  typeof type === 'string' && Object.hasOwn(families, type);

/** Throws `CheckpointError` `unknown-architecture`. */
export function familyOf(config: Config): EncoderFamily {
  const { model_type: type } = config;
  if (isEncoder(config)) return families[String(type)] as EncoderFamily;
  const known = Object.keys(families);
  throw new CheckpointError(
    `config.json: model_type ${JSON.stringify(type ?? null)} cannot be fine-tuned as a text classifier ` +
      `(supported: ${known.join(', ')}). Choose an encoder such as sentence-transformers/all-MiniLM-L6-v2, ` +
      'or omit --label to fine-tune a language model.',
    { code: 'unknown-architecture', type, known },
  );
}
