import assert from 'node:assert/strict';
import { test } from 'node:test';
import { exampleRun, type PeerId, parseRunConfig, type RunConfig, strangersVersion } from '@murmuration/base';
import { type Contribution, scoredPlaces, scoreOf, standingFactor } from '@murmuration/protocol';
import { fc } from '../../../../test/properties.ts';
import { scoredEvery, standingFloor } from '../../src/defaults.ts';
import { genesisState } from '../../src/ledger/genesis-state.ts';
import { nextState } from '../../src/ledger/next-state.ts';
import { decodeState, encodeState } from '../../src/ledger/state-bytes.ts';
import type { LedgerState } from '../../src/state.ts';
import { scoresMax } from '../../src/statements/testimony.ts';
import { createKey } from '../harness.ts';

const members = Array.from({ length: 7 }, (_, index) => createKey(index).peer);
const [first, second] = members as [PeerId, PeerId];
const guest = createKey(20).peer;
const run: RunConfig = parseRunConfig({
  ...exampleRun,
  protocol: strangersVersion,
  scores: { weigh: true },
  founders: members,
});

/** What a scorer finds of an author, in what chance would do; `undefined`: it says nothing at all. */
type Opinion = (scorer: PeerId, author: PeerId) => number | undefined;

const honest: Opinion = () => 3;

/** So many periods in which all authors contribute to each block and score each other. */
function after(
  periods: number,
  opinion: Opinion,
  authors: readonly PeerId[] = members,
  state: LedgerState = genesisState(run),
): LedgerState {
  let current = state;
  const from = current.recent.at(-1)?.height ?? 0;
  for (let height = from + 1; height <= from + periods * scoredEvery; height++) {
    const { period } = current.standings ?? {};
    const contributions = authors.map((author) => {
      const places = period ? scoredPlaces(period.authors, author) : [];
      const values = places.flatMap((place) => {
        const effect = opinion(author, period?.authors[place] as PeerId);
        return effect === undefined ? [] : [place, scoreOf(effect)];
      });
      const scores = values.length > 0 ? { height: period?.height, values: Uint8Array.from(values) } : null;
      const testimony = { text: 1, scores, results: null };
      return { cid: `${author}${height}`, author, norm: 1, tokens: 1, testimony } as unknown as Contribution;
    });
    current = nextState(run, current, height, contributions, []);
  }
  return current;
}

const factorOf = (opinion: Opinion, author = first): number => standingFactor(after(20, opinion), author);

test('R125: scoreOf has room for effects of 0.02 to 250, and keeps their signs and their order', async () => {
  assert.deepEqual([0, 1, -1, 252, -1e9].map(scoreOf), [0, 8, -8, 127, -127]);
  const effect = fc.double({ min: -300, max: 300, noNaN: true });
  await fc.assert(fc.property(effect, effect, (a, b) => a > b || scoreOf(a) <= scoreOf(b)));
});

test('R126: scoredPlaces asks each author about the next 32, so that all are judged by as many', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 100 }), (count) => {
      const authors = Array.from({ length: count }, (_, index) => `${index}` as PeerId);
      const asked = authors.map((peer) => scoredPlaces(authors, peer));
      const expected = Math.min(scoresMax, count - 1);
      for (const place of authors.keys()) {
        assert.equal(asked[place]?.includes(place), false);
        assert.equal(asked.filter((places) => places.includes(place)).length, expected);
      }
    }),
  );
  assert.deepEqual(scoredPlaces([first], second), []);
});

test('R127: an author that most members find harmful, or idle, loses weight down to the floor', () => {
  const factorWith = (effect: number): number => factorOf((_, author) => (author === first ? effect : 6));
  assert.deepEqual([6, 2, -11].map(factorWith), [1, 1, 1]);
  assert.deepEqual([0, 0.5, -0.5, -20].map(factorWith), new Array(4).fill(standingFloor));
});

test('R128: the harm of a language that nobody else has costs nothing, be the others alike or not', () => {
  for (const [usual, rare, wrong] of [
    [2, -5.7, -10],
    [-5, -8.5, -16],
  ] as const) {
    const factorWith = (effect: number): number =>
      factorOf((_, author) => (author === first ? effect : usual));
    assert.deepEqual([rare, wrong].map(factorWith), [1, standingFloor]);
  }
});

test('R128: weight that harm has cost returns slowly, and all of it', () => {
  const found = after(20, (_, author) => (author === first ? -10 : 3));
  const factorAfter = (periods: number): number =>
    standingFactor(after(periods, honest, members, found), first);
  assert.ok(factorAfter(20) > standingFloor && factorAfter(20) < 0.25, `${factorAfter(20)}`);
  assert.equal(factorAfter(60), 1);
});

test('R127: less than half of the scorers change no factor, whatever they say', async () => {
  const lie = fc.double({ min: -300, max: 300, noNaN: true });
  await fc.assert(
    fc.property(lie, fc.subarray(members.slice(1), { maxLength: 2 }), (value, liars) => {
      assert.equal(
        factorOf((scorer) => (liars.includes(scorer) ? value : 3)),
        1,
      );
    }),
    { numRuns: 20 },
  );
});

test('R127: where many say nothing nobody is judged', () => {
  const few = members.slice(4);
  const { standings } = after(4, (scorer) => (few.includes(scorer) ? -100 : undefined));
  assert.deepEqual(standings?.peers, []);
});

test('R126: what guests say, and what is said of oneself or late, does not count', () => {
  const guests = Array.from({ length: 9 }, (_, index) => createKey(30 + index).peer);
  const slander: Opinion = (scorer) => (guests.includes(scorer) ? -200 : 3);
  assert.equal(standingFactor(after(20, slander, [...members, ...guests]), first), 1);

  const state = after(1, honest);
  const own = state.standings?.period.authors.indexOf(first) as number;
  const saying = (height: number, place: number): LedgerState => {
    const scores = { height, values: Uint8Array.of(place, 100) };
    const contribution = { author: first, norm: 1, tokens: 1, testimony: { text: 1, scores, results: null } };
    return nextState(run, state, scoredEvery + 1, [contribution as unknown as Contribution], []);
  };
  const heard = (next: LedgerState): number => next.standings?.period.scores.length ?? 0;
  assert.equal(heard(saying(scoredEvery, (own + 1) % members.length)), 1);
  assert.equal(heard(saying(scoredEvery, own)), 0);
  assert.equal(heard(saying(scoredEvery, 200)), 0);
  assert.equal(heard(saying(2 * scoredEvery, (own + 1) % members.length)), 0);
});

test('R128: a guest is judged as a member is, and who changes gets its weight back', () => {
  const authors = [...members, guest];
  const idle = after(20, (_, author) => (author === guest ? 0 : 3), authors);
  assert.equal(standingFactor(idle, guest), standingFloor);
  assert.equal(standingFactor(after(20, honest, authors, idle), guest), 1);
  assert.equal(standingFactor(idle, createKey(99).peer), 1);
});

test('decodeState reads back what scores say', () => {
  const { standings } = after(3, honest);
  assert.ok(standings?.peers.length === members.length);
  const state = { ...genesisState(run), standings };
  assert.deepEqual(decodeState(encodeState(state)), state);
});
