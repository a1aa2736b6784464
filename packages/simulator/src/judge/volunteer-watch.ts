/** R706, R707: Follows one honest volunteer's tokens from its steps into final blocks, without trusting any claim. */
import { type Cid, decodeCbor } from '@murmuration/base';
import type { PoolReply } from '@murmuration/session';

/** The steps between two deltas. */
interface Piece {
  tokens: number;
  isMerged: boolean;
}

/** A queued volunteer may download when its turn is this near. */
const nearRounds = 2;

export class VolunteerWatch {
  tokensTrained = 0;
  tokensMerged = 0;
  deltasMerged = 0;
  bytes = 0;
  readonly #complain: (problem: string) => void;
  readonly #deltas = new Map<Cid, readonly Piece[]>();
  #newest: Piece = { tokens: 0, isMerged: false };
  #returned: Piece[] = [];
  /** By the reply to its last poll; 0 unless queued. */
  #waitRounds = 0;
  #idleRounds = 0;

  constructor(complain: (problem: string) => void) {
    this.#complain = complain;
  }

  polled(reply: PoolReply | undefined): void {
    this.#waitRounds = reply?.kind === 'queued' ? reply.rounds : 0;
  }

  downloads(): void {
    if (this.#waitRounds > nearRounds) this.#complain('G6: a queued volunteer downloads');
  }

  startsStep(): void {
    if (this.#waitRounds > 0) this.#complain('G6: a queued volunteer trains');
  }

  trained(tokens: number): void {
    this.tokensTrained += tokens;
    this.#newest.tokens += tokens;
  }

  encoded(blob: Cid): void {
    this.#deltas.set(blob, [...this.#returned.splice(0), this.#newest]);
    this.#newest = { tokens: 0, isMerged: false };
  }

  expired(blob: Cid): void {
    this.#returned.push(...(this.#deltas.get(blob) ?? []));
  }

  merged(blob: Cid): void {
    this.#idleRounds = -1;
    this.deltasMerged++;
    for (const piece of this.#deltas.get(blob) ?? []) {
      if (piece.isMerged) this.#complain("G4: a volunteer's work is merged twice");
      piece.isMerged = true;
      this.tokensMerged += piece.tokens;
    }
  }

  /** Returns for how many blocks in a row it has neither counted nor been queued. */
  endRound(): number {
    this.#idleRounds = this.#waitRounds > 0 ? 0 : this.#idleRounds + 1;
    return this.#idleRounds;
  }

  saved(receipts: Uint8Array): void {
    const credited = (decodeCbor(receipts) as Uint8Array[]).reduce(
      (sum, receipt) => sum + (decodeCbor(receipt) as { tokens: number }).tokens,
      0,
    );
    if (credited > this.tokensMerged)
      this.#complain(`G4: receipts credit ${credited} tokens, but ${this.tokensMerged} are merged`);
  }
}
