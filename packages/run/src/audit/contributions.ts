/** What peers brought to certified rounds, as a ledger says it. */
import type { PeerId } from '@murmuration/base';
import {
  type AuditedBlock,
  type Contribution,
  type JudgedAuthor,
  saidLoss,
  type Testimony,
} from '@murmuration/protocol';

/** A contribution with its aggregation weight and clipping factor. */
export interface ContributionLine extends Omit<Contribution, 'loss' | 'testimony'> {
  /** As its author reports it; `null` if it does not, as with differential privacy. */
  readonly loss: number | null;
  readonly isMember: boolean;
  readonly weight: number;
  /** Its fraction of the round's total weight. */
  readonly share: number;
  readonly clip: number;
  /** The members' scores for its author; absent before the first scores. */
  readonly judged?: Omit<JudgedAuthor, 'peer'>;
  readonly testimony?: SaidTestimony;
}

/** What its author says beside it, as JSON has it: scores are pairs of a place in the scored list and a score. */
export interface SaidTestimony extends Omit<Testimony, 'scores'> {
  readonly scores: {
    readonly height: number;
    readonly values: readonly (readonly [number, number])[];
  } | null;
}

const saidIn = ({ scores, ...said }: Testimony): SaidTestimony => ({
  ...said,
  scores: scores && {
    height: scores.height,
    values: Array.from({ length: scores.values.length / 2 }, (_, pair) => [
      scores.values[2 * pair] as number,
      ((scores.values[2 * pair + 1] as number) << 24) >> 24,
    ]),
  },
});

/** One peer's contribution totals over the selected rounds. */
export interface PeerSummary {
  readonly peer: PeerId;
  /** The number of rounds that it contributed to, from round `first` to round `last`. */
  readonly rounds: number;
  readonly first: number;
  readonly last: number;
  readonly tokens: number;
  /** Its fraction of all peers' tokens. */
  readonly tokensShare: number;
  /** Mean share of the weight, over the rounds that it was in. */
  readonly weight: number;
  /** Its deltas that were scaled down; a round may have several of a peer. */
  readonly clipped: number;
  readonly bytes: number;
  /** As the newest of these rounds had it; absent where members have not scored it. */
  readonly judged?: Omit<JudgedAuthor, 'peer'>;
}

export function contributionsOf({
  block,
  authorsOfRoster,
  judged,
}: AuditedBlock): readonly ContributionLine[] {
  const { contributions, execution } = block;
  const members = new Set(authorsOfRoster);
  const weightOfAll = execution.inputs.reduce((sum, { weight }) => sum + weight, 0);
  const judgements = new Map(judged.map(({ peer, ...judgement }) => [peer, judgement]));
  return contributions.map(({ testimony, ...contribution }, index) => {
    const judgement = judgements.get(contribution.author);
    const { weight = 0, clip = 1 } = execution.inputs[index] ?? {};
    const isMember = members.has(contribution.author);
    const loss = saidLoss(contribution) ?? null;
    return {
      ...contribution,
      loss,
      isMember,
      weight,
      share: weightOfAll > 0 ? weight / weightOfAll : 0,
      clip,
      ...(judgement && { judged: judgement }),
      ...(testimony && { testimony: saidIn(testimony) }),
    };
  });
}

/** Adds rounds up, peer by peer. */
export class Summary {
  readonly #peers = new Map<PeerId, PeerSummary>();
  #tokensOfAll = 0;

  add(audited: AuditedBlock): void {
    const { height } = audited.block;
    for (const { author, tokens, blobBytes, share, clip, judged } of contributionsOf(audited)) {
      const before = this.#peers.get(author);
      this.#tokensOfAll += tokens;
      this.#peers.set(author, {
        peer: author,
        rounds: (before?.rounds ?? 0) + (before?.last === height ? 0 : 1),
        first: before?.first ?? height,
        last: height,
        tokens: (before?.tokens ?? 0) + tokens,
        tokensShare: 0,
        weight: (before?.weight ?? 0) + share,
        clipped: (before?.clipped ?? 0) + (clip < 1 ? 1 : 0),
        bytes: (before?.bytes ?? 0) + blobBytes,
        ...(judged && { judged }),
      });
    }
  }

  /** Who brought most tokens first. */
  peers(): readonly PeerSummary[] {
    return [...this.#peers.values()]
      .map((peer) => ({
        ...peer,
        tokensShare: peer.tokens / this.#tokensOfAll,
        weight: peer.weight / peer.rounds,
      }))
      .sort((a, b) => b.tokens - a.tokens);
  }
}
