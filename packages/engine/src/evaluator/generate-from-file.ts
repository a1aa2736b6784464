import { openTextModel } from './evaluate-file.ts';
import { createGeneration, type GenerationOptions } from './generation.ts';

/**
 * Continues a prompt with a model that `exportOnnx` wrote, in this process. Throws `EngineError` as `openTextModel`.
 * @deprecated Use `createWriter` of `@murmuration/training`, which has a KV cache and chat templates.
 */
export async function generateFromFile(
  path: string,
  prompt: string,
  options: GenerationOptions,
): Promise<string> {
  const model = await openTextModel(path);
  try {
    const job = createGeneration(model, prompt, options);
    while (!(await job.slice()));
    return job.result();
  } finally {
    await model.release();
  }
}
