import assert from 'node:assert/strict';
import { type Checkpoint, saveGguf } from '@murmuration/checkpoints';
import { startLlamaServer } from '../../../test/llama-server.ts';
import type { LocalServer } from '../../../test/local-server.ts';
import { condaPackage } from '../../conda-package.ts';
import type { Started, Task } from './side.ts';

export interface LlamaCppInit {
  /** Where the GGUF file is written. */
  readonly path: string;
  readonly storage: 'float32' | 'q8_0';
  /** The folder of `llama-server`; conda-forge's unless given. */
  readonly bin: string | undefined;
}

/** The instruction sets that the server logs as built in. conda-forge's build for x64 has no AVX2, and onnxruntime uses it. */
function noteOn(log: string): string {
  const line = /system_info:.* CPU :(.*)/.exec(log)?.[1] ?? '';
  const features = line.match(/\w+(?= = 1)/g);
  if (!features) return 'llama.cpp did not log its CPU features';
  const built = `llama.cpp was built with ${features.join(', ')}`;
  return process.arch === 'x64' && !features.includes('AVX2')
    ? `${built}. It lacks AVX2, so the ratios favor Murmuration. Pass --llama-cpp with a native build.`
    : built;
}

/** Exports the checkpoint to `path` and lets `llama-server` generate from it, timed by the server's own clock. */
export async function startLlamaCpp(
  checkpoint: Checkpoint,
  { path, storage, bin: given }: LlamaCppInit,
  { prompt, tokens, threads }: Task,
): Promise<Started> {
  const { bin, skip } =
    given === undefined ? condaPackage('llama.cpp') : { bin: given, skip: false as const };
  if (skip) return { skip };
  const generated = tokens + 1;
  const flags = ['--threads', `${threads}`, '--ctx-size', `${prompt.length + generated + 1}`];
  let server: LocalServer;
  try {
    await saveGguf(path, checkpoint, { storage });
    server = await startLlamaServer(bin, path, flags);
  } catch (error) {
    return { skip: (error as Error).message };
  }
  const greedy = { samplers: ['top_k'], top_k: 1, ignore_eos: true };
  return {
    note: noteOn(server.log()),
    async turn() {
      const request = { prompt, n_predict: generated, cache_prompt: false, ...greedy };
      const { timings } = await server.post('/completion', request);
      assert.deepEqual([timings.prompt_n, timings.predicted_n], [prompt.length, generated]);
      // The clock starts at the first generated token, which `predicted_per_token_ms` counts all the same.
      return timings.predicted_ms / tokens;
    },
    close: () => server.stop(),
  };
}
