import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { virtualTest } from '../../../test/virtual-test.ts';
import { PeerError } from '../src/index.ts';
import { createStage } from './stage.ts';

virtualTest(
  'A copy of a running peer stops when it meets the run, and costs the original nothing',
  async (t) => {
    const { run, start } = await createStage(t, { rounds: 100_000, founders: 2 });
    const original = await start();
    const other = await start({ bootstrap: original.peer.addresses() }, 1);
    const round = (): number => original.peer.status().round;
    await original.until(() => round() >= 5);

    const copy = join(run.directory, 'copy');
    cpSync(run.store(0), copy, { recursive: true });
    const late = await start({ directory: copy, bootstrap: other.peer.addresses() });
    await assert.rejects(late.peer.finished, (error: unknown) => {
      assert.ok(error instanceof PeerError);
      assert.equal(error.code, 'copy-runs');
      assert.match(error.message, /has been running at \/ip4\/127\.0\.0\.1.* since .*Z\./);
      return true;
    });
    await late.peer.stop();
    await original.until(() => original.peer.status().copy !== undefined);
    assert.ok(original.events.some(({ kind }) => kind === 'copied'));

    const before = round();
    await original.until(() => round() >= before + 20);
    const bad = ['disconnected', 'vote-key-renewed', 'diverged', 'conflict'];
    for (const { events } of [original, other])
      assert.deepEqual(
        events.filter(({ kind }) => bad.includes(kind)),
        [],
      );
  },
);
