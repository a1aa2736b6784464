import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Cid, cidOf, type PeerId, peerIdOf } from '@murmuration/base';
import type { ScoredDelta } from '@murmuration/delta';
import { type Block, type Scores, scoreOf } from '@murmuration/protocol';
import { DeltaScores } from '../../src/session/delta-scores.ts';

const [self, ann, bob] = [1, 2, 3].map((byte) => peerIdOf(new Uint8Array(32).fill(byte))) as [
  PeerId,
  PeerId,
  PeerId,
];
const effects = new Map([
  [ann, 3],
  [bob, -2],
]);
const train = { data: ['text'], role: 'guest' as const, privacy: null };

const blobOf = (author: PeerId, height: number): Cid =>
  cidOf(new TextEncoder().encode(`${author}/${height}`), 'raw');

function blockAt(height: number, authors: readonly PeerId[]): Pick<Block, 'height' | 'execution'> {
  const inputs = authors.map((author) => ({ author, blob: blobOf(author, height), norm: 1 }));
  return { height, execution: { height, inputs } as unknown as Block['execution'] };
}

/** What a peer scores and says while blocks settle; the newest one is `ahead` of them. */
async function follow(
  blocks: readonly Pick<Block, 'height' | 'execution'>[],
  { config = train, ahead = 0, gone = [] as readonly Cid[], isDead = false } = {},
): Promise<{ readonly measured: readonly ScoredDelta[]; readonly said: readonly Scores[] }> {
  const measured: ScoredDelta[] = [];
  const said: Scores[] = [];
  const scores = new DeltaScores(
    { run: { scores: { weigh: true } }, self, config },
    {
      engine: {
        async scoreDeltas(deltas) {
          if (isDead) throw new Error('the engine is closed');
          measured.push(...deltas);
          return deltas.map(({ author }) => effects.get(author) ?? 0);
        },
      },
      store: { getBlob: async (blob) => (gone.includes(blob) ? undefined : new Uint8Array(1)) },
      onScores: (found) => said.push(found),
    },
  );
  for (const block of blocks) await scores.settled(block, block.height + ahead);
  return { measured, said };
}

const period = Array.from({ length: 8 }, (_, index) => blockAt(index + 1, [ann, self, bob]));

test('DeltaScores says once in a period what the deltas of each other author did together', async () => {
  const { measured, said } = await follow([...period, blockAt(9, [ann, self, bob])]);
  assert.equal(measured.length, 16);
  const [ofAnn, ofBob] = [3, -2].map((effect) => scoreOf((8 * effect) / Math.sqrt(8)));
  assert.deepEqual(said, [{ height: 8, values: Uint8Array.of(0, ofAnn as number, 2, ofBob as number) }]);
});

test('DeltaScores leaves out deltas that are gone', async () => {
  const gone = [1, 2, 3, 4, 5, 6, 7].map((height) => blobOf(ann, height));
  const { said } = await follow(period, { gone });
  assert.equal(said[0]?.values[1], scoreOf(3));
});

test('DeltaScores says nothing of a period that it has not seen whole, or of an old one, or without an engine', async () => {
  const quiet = [
    follow(period.slice(1)),
    follow(period.filter(({ height }) => height !== 4)),
    follow(period, { ahead: 8 }),
    follow(period, { isDead: true }),
    follow(period.map(({ height }) => blockAt(height, [ann, bob]))),
  ];
  for (const { said } of await Promise.all(quiet)) assert.deepEqual(said, []);
});

test('DeltaScores measures nothing for a peer with a privacy guarantee, or without data', async () => {
  const privacy = { epsilon: 8, delta: 1e-5, unit: 'document' };
  for (const config of [
    { ...train, privacy },
    { ...train, data: [] },
  ])
    assert.deepEqual(await follow(period, { config: config as unknown as typeof train }), {
      measured: [],
      said: [],
    });
});
