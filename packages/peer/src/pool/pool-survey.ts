/** What the members of a public run say of their pools. Nothing verifies it. */
import { encodeCbor, type PeerId } from '@murmuration/base';
import type { PoolNetwork } from '@murmuration/network';
import { type PoolSummary, readPoolReply } from '@murmuration/session';
import { poolSurveyMs } from '../defaults.ts';

export interface ReportedPool extends PoolSummary {
  readonly host: PeerId;
}

export class PoolSurvey {
  readonly #pools = new Map<PeerId, ReportedPool>();
  #askedMs = Number.NEGATIVE_INFINITY;

  get pools(): readonly ReportedPool[] {
    return [...this.#pools.values()];
  }

  /** Asks if it is time. A silent member has no volunteers, but keeps its merged work. */
  async look(
    members: readonly PeerId[],
    network: Pick<PoolNetwork, 'askPool'>,
    nowMs: number,
  ): Promise<void> {
    if (nowMs - this.#askedMs < poolSurveyMs) return;
    this.#askedMs = nowMs;
    for (const host of this.#pools.keys()) if (!members.includes(host)) this.#pools.delete(host);
    await Promise.all(members.map((host) => this.#ask(host, network)));
  }

  async #ask(host: PeerId, network: Pick<PoolNetwork, 'askPool'>): Promise<void> {
    const reply = await network
      .askPool(host, encodeCbor({ kind: 'summary' }), { signal: AbortSignal.timeout(poolSurveyMs) })
      .then(readPoolReply, () => undefined);
    const known = this.#pools.get(host);
    if (reply?.kind === 'summary') {
      const { kind: _, members: __, ...summary } = reply;
      this.#pools.set(host, { host, ...summary });
    } else if (known) this.#pools.set(host, { ...known, places: 0, volunteers: 0, queued: 0 });
  }
}
