/** False accusations: what looks like evidence against honest peers and is none. */
import { decodeCbor, encodeCbor, second } from '@murmuration/base';
import { compare } from 'uint8arrays/compare';
import type { Liar } from '../peers/peer.ts';
import type { LieOf } from '../scenarios/lie.ts';
import type { Body } from '../statements.ts';
import type { LiarTools } from './liar-tools.ts';
import { randomCid } from './lies-about-own.ts';
import { publish, watch } from './lies-at-large.ts';

/** A signed statement without what travels beside it. */
interface Deed {
  readonly kind: string;
  readonly body: Body;
  readonly signature: Uint8Array;
}

type Pair = readonly [Deed, Deed] | undefined;

/** Votes that an accuser remembers. */
const votesMax = 200;

/** What each kind of accuser finds among the votes that it has seen: two of one honest peer. */
const findPair: Readonly<
  Record<LieOf<'accuse'>['what'], (votes: readonly Deed[], tools: LiarTools) => Pair>
> = {
  forged(votes, { random }) {
    const vote = votes.findLast(({ body }) => body.choice !== 'skip');
    if (!vote) return undefined;
    const signature = Uint8Array.from(vote.signature, () => random.below(256));
    return [vote, { ...vote, body: { ...vote.body, block: randomCid(random, 'dag-cbor') }, signature }];
  },
  replayed(votes) {
    const vote = votes.at(-1);
    const other = votes.find(
      ({ body }) =>
        vote &&
        body.voter === vote.body.voter &&
        body.view === vote.body.view &&
        body.opened === vote.body.opened &&
        body.choice !== vote.body.choice,
    );
    return vote && [vote, other ?? vote];
  },
  'cross-epoch'(votes) {
    for (const first of votes.toReversed()) {
      const { voter, view, choice, opened } = first.body;
      const second = votes.find(
        ({ body }) =>
          body.voter === voter && body.view === view && body.choice === choice && body.opened !== opened,
      );
      if (second) return [first, second];
    }
    return undefined;
  },
};

export function accuse({ what, perSecond }: LieOf<'accuse'>, tools: LiarTools): Liar {
  const { setting } = tools;
  const accused = new Set<unknown>(setting.ids.filter((id) => id !== tools.id));
  const votes: Deed[] = [];
  const { hears } = watch(({ kind, body, bytes }) => {
    if (kind !== 'vote' || !accused.has(body.voter)) return;
    const { signature } = decodeCbor(bytes) as Deed;
    votes.push({ kind, body, signature });
    if (votes.length > votesMax) votes.shift();
  });
  return {
    hears,
    habits: [
      {
        everyMs: second / perSecond,
        act() {
          const pair = findPair[what](votes, tools);
          if (!pair) return [];
          const [a, b] = pair;
          const [first, second] = compare(encodeCbor(a), encodeCbor(b)) < 0 ? [a, b] : [b, a];
          const { run, voter: peer } = a.body;
          setting.judge.performed(`accuse ${what}`);
          return publish(encodeCbor({ kind: 'evidence', body: { run, peer, first, second, rekey: null } }));
        },
      },
    ],
  };
}
