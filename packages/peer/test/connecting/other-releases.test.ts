import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { type Cid, encodeCbor, exampleRun, nameBlob, type Release, thisRelease } from '@murmuration/base';
import { createNetwork, type Network } from '@murmuration/network';
import { createPeer } from '../../src/index.ts';
import { collectEvents, createTinyRun, loopback } from '../tiny-run.ts';

const bounded = { timeout: 60_000 };

/** Somebody else in the run, who says that its murmur is this one, and has one blob. */
async function startOther(
  t: TestContext,
  init: { readonly runId: Cid; readonly release: Release; readonly bootstrap?: readonly string[] },
  blob: Uint8Array = new Uint8Array(),
): Promise<Network> {
  const { cid } = nameBlob(blob);
  const served = {
    size: blob.length,
    read: async (at: number, length: number) => blob.slice(at, at + length),
  };
  const network = await createNetwork(
    { bootstrap: [], ...init, seed: new Uint8Array(32).fill(5), listen: loopback.listen, mdns: false },
    {
      blobs: { openBlob: async (wanted) => (wanted === cid ? served : undefined) },
      ledger: { entries: () => [] },
      onMessage: () => 'ignore',
    },
  );
  t.after(() => network.stop());
  return network;
}

test('createPeer tells who of the run has a murmur that is too old for it', bounded, async (t) => {
  const run = await createTinyRun({ rounds: 5_000 });
  const { onEvent, until } = collectEvents();
  const config = { directory: run.store(0), data: [run.text], ...loopback };
  const peer = await createPeer({ config }, { onEvent });
  t.after(async () => {
    await peer.stop();
    run.remove();
  });
  const release = { version: '0.0.3', runFormat: 0 };
  const other = await startOther(t, { runId: run.runId, release, bootstrap: peer.addresses() });
  assert.deepEqual(await until('outdated'), {
    kind: 'outdated',
    peer: other.peer,
    version: '0.0.3',
    format: release.runFormat,
    needed: 1,
  });
});

test(
  'createPeer ends in one sentence where the run needs a later murmur, and names one that has it',
  bounded,
  async (t) => {
    const directory = mkdtempSync(join(tmpdir(), 'murmuration-later-'));
    t.after(() => rmSync(directory, { recursive: true, force: true }));
    const needed = thisRelease.runFormat + 1;
    const settings = encodeCbor({ ...exampleRun, protocol: needed, turbo: 3 });
    const runId = nameBlob(settings).cid;
    const other = await startOther(t, { runId, release: { version: '7.1.0', runFormat: needed } }, settings);
    const config = { directory, role: 'observer' as const, ...loopback, bootstrap: other.addresses() };
    const peer = await createPeer({ runId, config });
    t.after(() => peer.stop());
    await assert.rejects(peer.finished, {
      name: 'RunConfigError',
      code: 'unknown-version',
      message:
        `This run needs format ${needed}, but murmur ${thisRelease.version} has format ` +
        `${thisRelease.runFormat}. Update murmur. Another peer of the run has murmur 7.1.0.`,
    });
  },
);
