import { CheckpointError } from '../../errors.ts';

/** What all models of Llama 3.1 to 3.3 have; files say only the factors that follow. */
const settings = { low_freq_factor: 1, high_freq_factor: 4, original_max_position_embeddings: 8_192 };

/**
 * The settings that give these factors, by which the frequencies of Llama's positions are divided.
 *
 * @throws CheckpointError `unknown-architecture` if others would
 */
export function llama3Scaling(
  path: string,
  factors: Float32Array,
  theta: number,
): Readonly<Record<string, unknown>> {
  const factor = factors.at(-1) as number;
  const { low_freq_factor: low, high_freq_factor: high, original_max_position_embeddings: length } = settings;
  const isExpected = factors.every((given, index) => {
    const turns = length / (2 * Math.PI * theta ** (index / factors.length));
    const kept = Math.min(Math.max((turns - low) / (high - low), 0), 1);
    return Math.abs(given * ((1 - kept) / factor + kept) - 1) < 1e-3;
  });
  if (isExpected) return { rope_type: 'llama3', factor, ...settings };
  throw new CheckpointError(
    `${path}: the RoPE scaling factors do not match those of Llama 3. Use the model's Hugging Face folder.`,
    { code: 'unknown-architecture', path },
  );
}
