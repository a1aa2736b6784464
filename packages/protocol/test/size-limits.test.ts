import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  decodeRunConfig,
  encodeRunConfig,
  MiB,
  minute,
  type RunConfigInput,
  second,
} from '@murmuration/base';
import { drawMs } from '../src/defaults.ts';
import { blockBytesOf, viewTimeoutMaxOf } from '../src/size-limits.ts';
import { around, type BusPeer, createBus, draftOf } from './harness.ts';
import { announce, createStranger, send } from './strangers.ts';

const { run: small } = createBus({ members: 1 });
/** Of 100 billion parameters at k = 256: more than 2³² bytes. */
const deltaBytes = 5.5e9;
const large: Partial<RunConfigInput> = {
  protocol: 6,
  rounds: 9,
  initial: { ...small.initial, parameters: 100e9 },
  model: { ...small.model, frozen: { tensors: small.initial.tensors, values: 100e9 } },
  delta: { ...small.delta, blobBytesMax: deltaBytes, moments: { values: 3e9, every: 64 } },
};

test('a run of 100 billion parameters has valid settings, in format 6 only', () => {
  const { run } = createBus({ members: 1, run: large });
  assert.deepEqual(decodeRunConfig(encodeRunConfig(run)), run);
  for (const key of ['initial', 'model', 'delta'] as const)
    assert.throws(() => createBus({ members: 1, run: { [key]: large[key] } }), /protocol: expected 6/);
});

test('a block of 100 billion parameters takes the deltas of four members and a stranger (R231)', () => {
  const bus = createBus({ members: 4, run: large });
  const [first] = bus.peers as [BusPeer];
  const stranger = createStranger();
  const announcement = announce(bus, stranger, first, deltaBytes);
  for (const peer of bus.peers) assert.equal(send(peer, stranger, announcement), 'accept');
  bus.wait(2 * drawMs);
  const testimony = { text: 1, scores: null, results: null };
  for (const peer of bus.peers)
    peer.handle({ kind: 'contributed', draft: { ...draftOf(peer, 0), blobBytes: deltaBytes, testimony } });
  bus.flow();
  bus.wait(10 * second);
  const [block] = first.effects.flatMap((effect) => (effect.kind === 'settle' ? [effect.block] : []));
  assert.deepEqual(
    block?.contributions.map(({ blobBytes }) => blobBytes),
    Array(5).fill(deltaBytes),
  );
});

test('runs of earlier formats keep 256 MiB of deltas in a block, and small runs a view timeout of a minute', () => {
  assert.equal(blockBytesOf({ ...small, delta: { ...small.delta, blobBytesMax: 2 ** 30 } }), 256 * MiB);
  assert.equal(viewTimeoutMaxOf(small), minute);
});

test('views of 100 billion parameters grow longer than a minute while nobody has executed the block (R210)', () => {
  const create = around((_, handle) => (event, now) => (event.kind === 'executed' ? [] : handle(event, now)));
  const round = { ...small.round, viewTimeoutMs: minute };
  const bus = createBus({ members: 2, run: { ...large, round }, create });
  bus.round();
  bus.wait(20 * minute);
  // 1 + 1.5 + 2.25 + 3.4 + 5.1 minutes have passed, and the sixth view has 7.6.
  const skips = bus.peers[0]?.effects.filter(
    (effect) => effect.kind === 'report' && effect.report.kind === 'skipped',
  );
  assert.equal(skips?.length, 5);
});
