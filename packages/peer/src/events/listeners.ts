import type { PeerEvent } from './peer-event.ts';

/** A callback that receives a peer's events. */
export type PeerListener = (event: PeerEvent) => void;

interface Listening {
  readonly listener: PeerListener;
  hasFailed: boolean;
}

/** Who hears a peer's events. A listener that throws is told of once, and costs neither the peer nor the others. */
export class Listeners {
  readonly #all = new Set<Listening>();

  /** Returns what ends the listening. */
  add(listener: PeerListener): () => void {
    const listening = { listener, hasFailed: false };
    this.#all.add(listening);
    return () => void this.#all.delete(listening);
  }

  tell(event: PeerEvent): void {
    for (const listening of [...this.#all]) void hear(listening, event);
  }
}

/** The listener runs at once; a promise that it returns may fail as well. */
async function hear(listening: Listening, event: PeerEvent): Promise<void> {
  try {
    await listening.listener(event);
  } catch (error) {
    if (listening.hasFailed) return;
    listening.hasFailed = true;
    const detail = error instanceof Error ? (error.stack ?? error.message) : String(error);
    process.emitWarning(`A listener for the event "${event.kind}" failed. The peer continues.`, { detail });
  }
}
