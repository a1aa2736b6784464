/** All volunteers of a run. A merged delta joins its host's piece of work, and counts when a final block has that. */
import type { PeerId } from '@murmuration/base';
import type { Block } from '@murmuration/protocol';
import type { PooledDelta } from '@murmuration/session';
import type { CrowdOutcome } from '../scenarios/crowd.ts';
import type { Judge } from './judge.ts';
import { VolunteerWatch } from './volunteer-watch.ts';

export class CrowdWatch {
  readonly invited: Set<PeerId> = new Set();
  readonly online: Set<PeerId> = new Set();
  /** The final ones, by height. */
  readonly blocks: Block[] = [];
  readonly #judge: Judge;
  readonly #anonymousShare: number;
  readonly #volunteers = new Map<PeerId, VolunteerWatch>();
  readonly #merges = new Map<number, readonly PooledDelta[]>();
  readonly #found = { volunteerRounds: 0, idleRounds: 0, turnError: 0 };

  constructor(judge: Judge, anonymousShare: number) {
    this.#judge = judge;
    this.#anonymousShare = anonymousShare;
  }

  get outcome(): CrowdOutcome {
    const sum = (key: keyof VolunteerWatch & keyof CrowdOutcome): number =>
      [...this.#volunteers.values()].reduce((total, watch) => total + watch[key], 0);
    return {
      ...this.#found,
      tokensTrained: sum('tokensTrained'),
      tokensMerged: sum('tokensMerged'),
      deltasMerged: sum('deltasMerged'),
      bytes: sum('bytes'),
    };
  }

  of(peer: PeerId): VolunteerWatch {
    return this.#volunteers.getOrInsertComputed(peer, () => new VolunteerWatch(this.#judge.complain));
  }

  noteTurn(errorRounds: number): void {
    this.#judge.performed('pool turn');
    this.#found.turnError = Math.max(this.#found.turnError, errorRounds);
  }

  /** Into the next piece of work, each with its share of the pool's weight. */
  merged(pool: readonly PooledDelta[], shares: readonly number[]): void {
    const { work, complain } = this.#judge;
    this.#merges.set(work.book.authors.length, pool);
    const anonymous = pool.reduce(
      (sum, { author }, at) => sum + (this.invited.has(author) ? 0 : (shares[at] as number)),
      0,
    );
    if (anonymous > this.#anonymousShare + 1e-6)
      complain(`G6: anonymous volunteers weigh ${anonymous.toFixed(2)} of a pool`);
  }

  settled(block: Block): void {
    if (this.blocks[block.height]) return;
    this.blocks[block.height] = block;
    const pieces = block.contributions.flatMap(({ blob }) => [
      ...this.#judge.work.book.piecesOf(blob).keys(),
    ]);
    for (const { author, blob } of pieces.flatMap((piece) => this.#merges.get(piece) ?? []))
      this.#volunteers.get(author)?.merged(blob);
    this.#found.volunteerRounds += this.online.size;
    for (const peer of this.online)
      this.#found.idleRounds = Math.max(this.#found.idleRounds, this.of(peer).endRound());
  }
}
