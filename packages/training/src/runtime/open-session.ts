import type { Model } from '@murmuration/onnx';
import { loadRuntime } from './load-runtime.ts';
import type { InPlaceSession } from './session.ts';

/**
 * Loads a graph, whose first output is small, in such a way that outputs are written where the caller says and copied
 * nowhere; an output may lie over the input that it goes on from. Throws `EngineError` `bad-graph`, `no-runtime`.
 */
export async function openInPlaceSession(model: Model, threads: number): Promise<InPlaceSession> {
  await loadRuntime();
  const { createInPlaceSession } = await import('./session.ts');
  return createInPlaceSession(model, threads);
}
