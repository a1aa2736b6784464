import type { EngineInit, EngineState, FullEngine } from '@murmuration/engine';
import { genesisBlockId } from '@murmuration/protocol';
import { refuseTrainerWithoutClip } from '../check-trainer.ts';
import { PeerError } from '../errors.ts';
import type { Ports } from '../ports.ts';
import { loggedCalls } from './logged.ts';
import type { CheckedData } from './training-data.ts';

export interface OpenEngineComponents extends Pick<Ports, 'createEngine'> {
  /** Resolves when nobody else uses the engine's checkpoint. */
  whenFree?(): Promise<void>;
  /** Throws if what an engine has read must not be used. Returns warnings about its samples. */
  checkEngine?(engine: FullEngine, state: EngineState): Promise<readonly string[]>;
}

/** The one way to an engine of a running peer. Without checked data it only follows the run. */
export async function openEngine(
  init: Omit<EngineInit, 'data' | 'dataRevision'>,
  data: CheckedData | undefined,
  { createEngine, whenFree, checkEngine }: OpenEngineComponents,
): Promise<{ readonly engine: FullEngine; readonly state: EngineState }> {
  const created = createEngine({ ...init, data: data?.paths ?? [], dataRevision: data?.revision });
  const engine = loggedCalls(await created.catch(refuseTrainerWithoutClip), 'peer:engine');
  try {
    await whenFree?.();
    const state = await engine.open(genesisBlockId(init.runId));
    if (!data?.isTrainedOn) return { engine, state };
    if (init.privacy && !state.privacy)
      throw new PeerError(
        'Cannot keep the privacy guarantee: the engine does not train with differential privacy.',
        { code: 'privacy-not-kept' },
      );
    await data.checkAgain();
    const added = (await checkEngine?.(engine, state)) ?? [];
    if (!state.samples || added.length === 0) return { engine, state };
    const warnings = [...(state.samples.warnings ?? []), ...added];
    return { engine, state: { ...state, samples: { ...state.samples, warnings } } };
  } catch (error) {
    await engine.close().catch(() => undefined);
    throw error;
  }
}
