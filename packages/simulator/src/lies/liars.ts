/**
 * Liars are wrappers around the production replica: they bend what it sends, hide what it would hear, refuse what it
 * would serve, or add statements of their own, signed with their own key. Each lie is one entry of the table below.
 */
import { attacks } from '../attacks/attacks.ts';
import type { Liar } from '../peers/peer.ts';
import type { Lie, LieOf } from '../scenarios/lie.ts';
import type { LiarTools } from './liar-tools.ts';
import { badDelta, equivocate, falseHeights, rubbish, withholdVotes } from './lies-about-own.ts';
import { censor, replay, spam, voteUnseen } from './lies-at-large.ts';
import { forkLedger, phantoms, withholdBlobs } from './lies-in-serving.ts';
import { accuse } from './lies-of-others.ts';

const table: { readonly [Kind in Lie['kind']]: (lie: LieOf<Kind>, tools: LiarTools) => Liar } = {
  twin: () => ({}),
  equivocate,
  'withhold-votes': withholdVotes,
  'withhold-blobs': withholdBlobs,
  rubbish,
  'bad-delta': badDelta,
  attack: ({ name }, { random }) => ({
    says: (own, others) => attacks[name]({ own, others, random }),
  }),
  censor,
  spam,
  phantoms,
  accuse,
  replay,
  'vote-unseen': voteUnseen,
  'fork-ledger': forkLedger,
  'false-heights': falseHeights,
};

/** Several lies as one: each bends what the one before it left. */
export function createLiar(lies: readonly Lie[], tools: LiarTools): Liar {
  const liars = lies.map((lie) => (table[lie.kind] as (lie: Lie, tools: LiarTools) => Liar)(lie, tools));
  const serving = liars.filter((liar) => liar.serves);
  return {
    bend: (effects, life) => liars.reduce((bent, liar) => liar.bend?.(bent, life) ?? bent, effects),
    says: (own, others) => liars.reduce((said, liar) => liar.says?.(said, others) ?? said, own),
    hears: (event) => liars.reduce((heard, liar) => liar.hears?.(heard) ?? heard, event),
    serves(blob, to) {
      const delays = serving.map((liar) => liar.serves?.(blob, to));
      return delays.includes(undefined) ? undefined : Math.max(0, ...(delays as number[]));
    },
    entries: (entries) => liars.reduce((bent, liar) => liar.entries?.(bent) ?? bent, entries),
    state: (values) => liars.reduce((bent, liar) => liar.state?.(bent) ?? bent, values),
    habits: liars.flatMap((liar) => liar.habits ?? []),
  };
}
