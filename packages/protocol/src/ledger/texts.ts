/** How much text is behind the deltas of a run's members, as they say: a part of the ledger state. */
import type { PeerId } from '@murmuration/base';
import type { Contribution } from '../block.ts';
import type { Membership } from '../roster.ts';

export interface KnownText {
  readonly peer: PeerId;
  /** Distinct tokens, a power of two. */
  readonly text: number;
}

export interface TextsPart {
  /** How much text is behind the deltas of members; only in runs that weigh by it. */
  readonly texts?: readonly KnownText[];
}

/** What the authors of some contributions say of their text, each with its newest one. */
export function saidTexts(contributions: readonly Contribution[]): ReadonlyMap<PeerId, number> {
  const inOrder = contributions.toSorted((a, b) => a.sequence - b.sequence);
  return new Map(inOrder.flatMap(({ author, testimony }) => (testimony ? [[author, testimony.text]] : [])));
}

/** The texts after a block with these contributions; `state` is that before it. */
export function nextTexts(
  { members, texts = [] }: TextsPart & Pick<Membership, 'members'>,
  contributions: readonly Contribution[],
): readonly KnownText[] {
  const known = new Map([
    ...texts.map(({ peer, text }) => [peer, text] as const),
    ...saidTexts(contributions),
  ]);
  return members.flatMap(({ peer }) => {
    const text = known.get(peer);
    return text === undefined ? [] : [{ peer, text }];
  });
}
