import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type PeerId, peerIdOf, sha256 } from '@murmuration/base';
import type { AuditedBlock } from '@murmuration/protocol';
import { Summary } from '../../src/audit/contributions.ts';

test('Summary counts a round once, however many contributions of a peer it took', () => {
  const [one, other] = [1, 2].map((value) => peerIdOf(sha256(Uint8Array.of(value)))) as [PeerId, PeerId];
  const block = (height: number, authors: readonly PeerId[]) =>
    ({
      authorsOfRoster: [one, other],
      judged: [],
      block: {
        height,
        contributions: authors.map((author) => ({ author, tokens: 10, blobBytes: 5 })),
        execution: { inputs: authors.map(() => ({ weight: 1, clip: 1 })) },
      },
    }) as unknown as AuditedBlock;
  const summary = new Summary();
  summary.add(block(1, [one, other, one, other]));
  summary.add(block(2, [one, other]));
  for (const { rounds, weight, tokens } of summary.peers())
    assert.deepEqual({ rounds, weight, tokens }, { rounds: 2, weight: 0.5, tokens: 30 });
});
