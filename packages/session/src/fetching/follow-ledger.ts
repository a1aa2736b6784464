import type { ReplicaEvent } from '@murmuration/protocol';
import type { Cancellation } from '../cancellation.ts';
import { sleep } from '../clock.ts';
import { followMs, syncEntriesMax } from '../defaults.ts';
import type { Ports } from '../ports.ts';
import { type Task, wait } from '../task.ts';

interface FollowComponents extends Pick<Ports, 'replica' | 'transport' | 'clock'> {
  readonly stopped: Cancellation;
  post(event: ReplicaEvent): void;
}

/**
 * On a line too slow for the run's gossip the ledger tells what is new: for as long as that is so, the others are asked
 * in turn for the blocks after ours.
 */
export function* followLedger({ replica, transport, clock, stopped, post }: FollowComponents): Task {
  for (let turn = 0; transport.isListening && !stopped.isCancelled;) {
    const peers = transport.isListening() ? [] : transport.connected();
    const peer = peers[turn % Math.max(1, peers.length)];
    const request = peer && { fromHeight: replica.view.known + 1, countMax: syncEntriesMax };
    const entries = request ? yield* wait(transport.fetchEntries(peer, request, stopped)) : [];
    if (peer && entries.length > 0) post({ kind: 'synced', from: peer, entries });
    else turn += 1;
    yield* sleep(clock, followMs, stopped);
  }
}
