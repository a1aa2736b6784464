/** A model with only the tokens that some texts need, since the output head costs as much as several layers. */
import type { Checkpoint, CheckpointTensor } from '@murmuration/models';
import { openTokenizer } from '@murmuration/tokenizer';

interface TokenizerFile {
  readonly added_tokens: readonly { readonly id: number }[];
  readonly model: {
    readonly vocab: Readonly<Record<string, number>>;
    readonly merges?: readonly (string | readonly string[])[];
  };
}

function withRows(tensor: CheckpointTensor, rows: readonly number[]): CheckpointTensor {
  const [, width = 1] = tensor.shape;
  return {
    storage: tensor.storage,
    shape: tensor.shape.with(0, rows.length),
    read() {
      const [all, kept] = [tensor.read(), new Float32Array(rows.length * width)];
      for (const [at, row] of rows.entries())
        kept.set(all.subarray(row * width, (row + 1) * width), at * width);
      return kept;
    },
  };
}

/**
 * Keeps the texts' tokens, those that BPE merges into them, and all that no merge makes. So the texts are split as before,
 * and any other text still has an encoding. Tokens keep their order, from which tags tell the rare ones.
 */
export function withPrunedVocabulary(checkpoint: Checkpoint, texts: readonly string[]): Checkpoint {
  const { config, tensors, tokenizer: source } = checkpoint;
  if (!source) throw new Error('Cannot screen on this model: it has no tokenizer. Choose another --model.');
  const file = JSON.parse(new TextDecoder().decode(source.file)) as TokenizerFile;
  const { vocab, merges } = file.model;
  if (!merges) return checkpoint;
  const rules = merges.map((merge) => {
    const parts = typeof merge === 'string' ? merge.split(' ') : merge;
    return {
      merge,
      parts: parts.map((part) => vocab[part] as number),
      token: vocab[parts.join('')] as number,
    };
  });
  const making = Map.groupBy(rules, ({ token }) => token);
  const tokenizer = openTokenizer(source);
  const kept = new Set([
    ...file.added_tokens.map(({ id }) => id),
    ...Object.values(vocab).filter((token) => !making.has(token)),
    ...(tokenizer.generationPrompt?.([{ role: 'user', content: 'a' }]) ?? []),
    ...texts.flatMap((text) => [...tokenizer.encode(text)]),
  ]);
  for (const token of kept)
    for (const part of making.get(token)?.flatMap(({ parts }) => parts) ?? []) kept.add(part);
  const rows = [...kept].sort((a, b) => a - b);
  const idOf = (token: number): number => rows.indexOf(token);
  const words = Object.entries(vocab).filter(([, token]) => kept.has(token));
  const pruned: TokenizerFile = {
    ...file,
    added_tokens: file.added_tokens.map((added) => ({ ...added, id: idOf(added.id) })),
    model: {
      ...file.model,
      vocab: Object.fromEntries(words.map(([word, token]) => [word, idOf(token)])),
      merges: rules.filter(({ token }) => kept.has(token)).map(({ merge }) => merge),
    },
  };
  const settings = Object.entries(config).filter(([key]) => !key.endsWith('_token_id'));
  return {
    config: { ...Object.fromEntries(settings), vocab_size: rows.length },
    tensors: new Map(
      [...tensors].map(([name, tensor]) => [
        name,
        tensor.shape[0] === config.vocab_size ? withRows(tensor, rows) : tensor,
      ]),
    ),
    tokenizer: {
      ...source,
      file: new TextEncoder().encode(JSON.stringify(pruned)),
      vocabulary: rows.length,
      ...(source.begin !== undefined && { begin: idOf(source.begin) }),
      ...(source.end !== undefined && { end: idOf(source.end) }),
    },
  };
}
