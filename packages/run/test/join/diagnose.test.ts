import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { cidOf } from '@murmuration/base';
import { textModel } from '@murmuration/peer';
import { diagnose, found, RunError } from '@murmuration/run';

function temporaryFolder(t: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'murmur-diagnose-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

test('diagnose looks at the machine only where no run is known, and makes no folder', async (t) => {
  const directory = join(temporaryFolder(t), 'none');
  const { ok, machine, network } = await diagnose({ directory, mdns: false });
  assert.equal(network, undefined);
  assert.equal(ok, machine.disk.verdict !== 'bad' && machine.device.verdict !== 'bad');
  assert.equal(existsSync(directory), false);
});

test('diagnose refuses a link of another run than the folder has', async (t) => {
  const directory = temporaryFolder(t);
  const model = textModel({ context: 16, width: 8, layers: 1, heads: 1 });
  const { runId } = await found({ directory: join(directory, 'peer'), name: 'small', model, batch: 1 });
  const link = { runId: cidOf(Uint8Array.of(9), 'dag-cbor'), peers: [] };
  await assert.rejects(
    diagnose({ directory: join(directory, 'peer'), link, mdns: false }),
    (error: unknown) =>
      error instanceof RunError && error.code === 'other-run' && error.message.includes(runId),
  );
});
