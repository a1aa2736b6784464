import { type PeerId, runDigest } from '@murmuration/base';
import type { Verdict } from '@murmuration/network';
import { isOfOtherRun } from '@murmuration/protocol';
import { hashBytes } from '@murmuration/store';
import { heldFileOf } from '@murmuration/system';
import { findFasterTrainer } from '@murmuration/trainer';
import { fetchBase } from '../fetching/fetch-checkpoint.ts';
import { trainsWith } from '../peer-config.ts';
import { ignored } from '../session/logged.ts';
import { Sessions, type SessionsComponents } from '../session/sessions.ts';
import type { ProcessAttachment, RunAttachment, RunScope } from './attachment.ts';

export interface CurrentRunInit {
  /** Called once the settings have proved to work. */
  remember(): void;
  /** The new promise cannot be kept, and nothing was trained by it: the one before counts on. */
  withdraw(): void;
}

/** A peer's stay in one run: its sessions, and what the features attach to it. Nothing here outlives the run. */
export class CurrentRun {
  readonly scope: RunScope;
  readonly sessions: Sessions;
  /** Each feature, followed by its attachment to this run. */
  readonly attachments: readonly RunAttachment[];
  readonly #peer: SessionsComponents;

  constructor(scope: RunScope, features: readonly ProcessAttachment[], peer: SessionsComponents) {
    this.scope = scope;
    this.#peer = peer;
    this.attachments = features.flatMap((feature) => [feature, feature.onRun?.(scope) ?? {}]);
    this.sessions = new Sessions(scope, peer, this.attachments);
  }

  async open(init: CurrentRunInit): Promise<void> {
    const { run, runId, network, life } = this.scope;
    const { store, clock, onEvent } = this.#peer;
    for (const each of this.attachments) await each.beforeFirstSession?.();
    const onWait = (): void => onEvent({ kind: 'waiting', for: 'checkpoint' });
    await fetchBase({ run, runId }, { store, network, clock, onWait }, life.signal);
    await this.sessions.open().catch((error: unknown) => {
      if ((error as { code?: string }).code === 'bad-privacy') init.withdraw();
      throw error;
    });
    await this.#remember(init);
    life.signal.throwIfAborted();
    for (const each of this.attachments) await each.afterFirstSession?.();
    const steps = this.sessions.current?.status().privacy?.stepsWithoutNoise;
    if (steps) onEvent({ kind: 'trained-without-noise', steps });
    await this.#lookForFasterTrainer();
  }

  async receive(from: PeerId, bytes: Uint8Array): Promise<Verdict> {
    const session = this.sessions.current;
    if (!session || this.scope.life.signal.aborted) return ignored(from, bytes, 'the engine is not open yet');
    const verdict = await session.receive(from, bytes);
    // Its author may be in an earlier or later run of the chain.
    return verdict === 'reject' && isOfOtherRun(bytes, runDigest(this.scope.runId), hashBytes)
      ? 'ignore'
      : verdict;
  }

  /** It also writes to the privacy ledger. */
  async #remember(init: CurrentRunInit): Promise<void> {
    try {
      init.remember();
    } catch (error) {
      const held = heldFileOf(error);
      if (!held || this.scope.life.signal.aborted) throw error;
      await this.sessions.awaitRelease(held);
      await this.#remember(init);
    }
  }

  /** Only for those who have let the peer choose. */
  async #lookForFasterTrainer(): Promise<void> {
    const { config, onEvent } = this.#peer;
    const { signal } = this.scope.life;
    const device = this.sessions.current?.scope.state.device;
    if (device?.wish !== 'auto' || config.trainer || this.scope.run.sites || !trainsWith(config)) return;
    const faster = await findFasterTrainer({ speed: device.speed ?? 1, signal });
    if (faster && !signal.aborted) onEvent({ kind: 'faster-trainer', ...faster });
  }
}
