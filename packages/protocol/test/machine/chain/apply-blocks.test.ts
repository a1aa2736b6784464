import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cidOf, encodeCbor, undoMax } from '@murmuration/base';
import { resultOf } from '../../../src/machine/chain/apply-blocks.ts';
import { createRegular } from '../../../src/replica.ts';
import { executionOf } from '../../../src/weights.ts';
import { type BusPeer, createBus, draftOf } from '../../harness.ts';

test('resultOf computes anew what another roster makes of the same contributions (G2)', () => {
  const { run, runId, peers } = createBus({ members: 4 });
  const { peer: self, components } = (peers[0] as BusPeer).key;
  const machine = createRegular({ run, runId, self, role: 'member', wallMs: 0 }, components);
  const there = peers.slice(0, 2);
  const contributions = there.map((peer, sequence) => {
    const cid = cidOf(encodeCbor(sequence), 'dag-cbor');
    return { ...draftOf(peer, sequence), cid, author: peer.key.peer, sequence };
  });
  const lately = new Set(run.founders);
  for (const members of [run.founders, there.map(({ key }) => key.peer)]) {
    const context = { run, members, norms: [], lately };
    resultOf(machine, executionOf(context, machine.genesis.block.id, 1, contributions));
  }
  const asked = machine.out.rest.flatMap((effect) => (effect.kind === 'execute' ? [effect.execution] : []));
  assert.deepEqual(
    asked.map(({ outerStep }) => outerStep / (asked.at(-1)?.outerStep ?? 0)),
    [0.5, 1],
  );
});

test('a backlog of notarized blocks waits for finality at the undo limit (R301)', () => {
  const bus = createBus({ members: 1, guests: 1, run: { rounds: 100 } });
  const [founder, sleeper] = bus.peers;
  bus.drops = () => true;
  while (founder.ledger.length < 40) {
    bus.round();
    bus.wait(1_000);
  }
  // All votes come at once, but neither the ledger nor the newest block's contributions.
  const entries = founder.ledger.splice(0);
  const newest = [...bus.lists.keys()].at(-1);
  bus.outcomeOf = (_, { blob }) => (blob === newest ? 'unavailable' : 'held');
  for (const { kind, bytes } of founder.effects)
    if (kind === 'publish') sleeper.handle({ kind: 'message', from: founder.key.peer, bytes });
  bus.flow();
  const { head, final } = sleeper.replica.view;
  assert.equal(head.height - final.height, undoMax);

  founder.ledger.push(...entries);
  bus.drops = () => false;
  bus.wait(60_000);
  assert.deepEqual(sleeper.replica.view.final, founder.replica.view.final);
});
