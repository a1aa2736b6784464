import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PeerId } from '@murmuration/base';
import type { Replica, ReplicaEvent } from '@murmuration/protocol';
import { stopClockAndTimers } from '../../../../test/clock.ts';
import { followMs } from '../../src/defaults.ts';
import { followLedger } from '../../src/fetching/follow-ledger.ts';
import type { EntriesRequest, Transport } from '../../src/ports.ts';
import { Deferred } from '../../src/task.ts';
import { createParts } from '../parts.ts';

test('followLedger polls only while gossip is off, and stays with a peer that has entries', (t) => {
  const time = stopClockAndTimers(t);
  const parts = createParts();
  const entries = [{ height: 8, bytes: new Uint8Array(1) }];
  const asked: string[] = [];
  const events: ReplicaEvent[] = [];
  let isListening = true;
  const transport = {
    isListening: () => isListening,
    connected: () => ['behind', 'ahead'],
    fetchEntries(peer: PeerId, { fromHeight }: EntriesRequest) {
      asked.push(`${peer} ${fromHeight}`);
      const answer = new Deferred<typeof entries>();
      answer.resolve(peer === 'ahead' ? entries : []);
      return answer;
    },
  } as unknown as Transport;
  const replica = { view: { known: 7 } } as Replica;
  parts.runner.spawn(followLedger({ ...parts, replica, transport, post: (event) => events.push(event) }));
  time.advance(followMs);
  assert.deepEqual(asked, []);
  isListening = false;
  for (let poll = 0; poll < 3; poll++) time.advance(followMs);
  parts.stopped.cancel();
  time.advance(followMs);
  assert.deepEqual(asked, ['behind 8', 'ahead 8', 'ahead 8']);
  assert.deepEqual(events, Array(2).fill({ kind: 'synced', from: 'ahead', entries }));
});
