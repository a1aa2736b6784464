/**
 * What becomes of honest work: certified, expired (it stays in the local parameters), or lost in a crash; never twice
 * (G4).
 */
import type { Cid, PeerId } from '@murmuration/base';
import type { Block, BlockId, ContributionDraft } from '@murmuration/protocol';
import type { SimPeer } from '../peers/peer.ts';
import type { Scenario } from '../scenarios/scenario.ts';
import { WorkBook } from '../training/work-book.ts';
import { type Balance, balance } from './work-balance.ts';

interface Work {
  readonly peer: SimPeer;
  /** `undefined`: what the run began with. */
  readonly base: BlockId | undefined;
  readonly tokens: number;
}

const lateHeightsDefault = 4;

export class WorkWatch {
  readonly book = new WorkBook();
  /** What `weigh` found. */
  balance: Balance | undefined;
  tokensCertified = 0;
  /** Of processes that ended while they trained. */
  tokensLost = 0;
  readonly #complain: (problem: string) => void;
  readonly #honest: ReadonlySet<PeerId>;
  readonly #lateHeights: number;
  readonly #open = new Map<Cid, Work>();
  /** Where each contribution and payload was certified. */
  readonly #heights = new Map<string, number>();
  readonly #expired = new Set<Work>();
  readonly #final = new Set<BlockId | undefined>([undefined]);

  constructor(complain: (problem: string) => void, honest: ReadonlySet<PeerId>, { settings }: Scenario) {
    this.#complain = complain;
    this.#honest = honest;
    this.#lateHeights = settings.lateHeights ?? lateHeightsDefault;
  }

  /** Tokens that honest peers trained: certified, given up or lost; what still waits at the end counts for nobody. */
  get tokensTrained(): number {
    let missed = 0;
    for (const [blob, { peer, tokens }] of this.#open)
      if (peer.isGone || !peer.life?.engine.trainer.state.sent.some((sent) => sent.blob === blob))
        missed += tokens;
    return this.tokensCertified + missed + this.tokensLost;
  }

  /** Contributions that expired although what they build on is final; those on a block that was undone have to. */
  get expiredCount(): number {
    return [...this.#expired].filter(({ base }) => this.#final.has(base)).length;
  }

  encoded(peer: SimPeer, { blob, base, baseHeight, tokens }: ContributionDraft): void {
    this.#open.set(blob, { peer, base: baseHeight === 0 ? undefined : base, tokens });
  }

  expired(blob: Cid): void {
    const work = this.#open.get(blob);
    if (work) this.#expired.add(work);
  }

  settled({ id, height, contributions }: Block): void {
    this.#final.add(id);
    for (const { cid, blob, baseHeight, author } of contributions) {
      for (const what of [`contribution ${cid}`, `payload ${blob}`])
        if (this.#heights.getOrInsert(what, height) !== height)
          this.#complain(`G4: ${what} is certified twice`);
      if (height - baseHeight > this.#lateHeights)
        this.#complain(
          `G4: a contribution based on ${baseHeight} is certified at ${height}, more than ${this.#lateHeights} later`,
        );
      const work = this.#open.get(blob);
      if (!work || !this.#honest.has(author)) continue;
      this.tokensCertified += work.tokens;
      this.#open.delete(blob);
    }
  }

  /** At the end: whether all work of these honest peers is there once. */
  weigh(tip: BlockId, peers: readonly SimPeer[]): void {
    this.balance = balance(this.book, this.#honest, tip, peers);
    const { pieces, twice, lost } = this.balance;
    if (twice + lost > 0)
      this.#complain(`G4: of ${pieces} pieces of work ${twice} count more than once, ${lost} are lost`);
  }
}
