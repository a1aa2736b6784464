import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { createPeer, textModel } from '@murmuration/peer';
import { openStore } from '@murmuration/store';
import { evaluate, exportModel, found, saveModel, trainAlone } from '../../src/index.ts';

/** Names and contents of all files. */
const contentsOf = (folder: string): readonly (readonly [string, string])[] =>
  readdirSync(folder, { withFileTypes: true, recursive: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name))
    .sort()
    .map((path) => [path, readFileSync(path, 'base64')] as const);

test('what a private peer holds out is measured by whoever opens its folder, and costs nothing', {
  timeout: 240_000,
}, async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-private-'));
  const [directory, visits, ledger] = ['peer', 'visits.jsonl', 'ledger'].map((name) =>
    join(folder, name),
  ) as [string, string, string];
  process.env.MURMUR_PRIVACY_LEDGER = ledger;
  t.after(() => {
    delete process.env.MURMUR_PRIVACY_LEDGER;
    rmSync(folder, { recursive: true, force: true });
  });
  // Each patient is held out with probability 0.1, and the test needs one.
  const records = Array.from({ length: 400 }, (_, visit) => ({
    patient: visit % 200,
    text: `Visit ${visit}: patient ${visit % 200} was there, and left.`,
  }));
  writeFileSync(visits, records.map((record) => `${JSON.stringify(record)}\n`).join(''));
  const model = textModel({ context: 32, width: 32, layers: 1, heads: 2 });
  await found({ directory, name: 'ours', model, batch: 2, steps: 2, rounds: 6 });
  // Otherwise the machine's speed decides how much of the validation split the peer measures.
  const store = openStore({ directory });
  store.putSetting('held-out-bytes', new TextEncoder().encode('1000000'));
  store.close();
  const peer = await createPeer({
    config: {
      directory,
      data: [visits],
      privacy: { epsilon: 8, delta: 1e-4, unit: 'patient' },
      listen: ['/ip4/127.0.0.1/tcp/0'],
      mdns: false,
      threads: 1,
    },
  });
  const measured = Promise.withResolvers<number>();
  peer.on(() => {
    const { heldOut } = peer.status();
    if (heldOut?.round === 6) measured.resolve(heldOut.loss);
  });
  const loss = await measured.promise;
  await peer.stop();

  const spent = contentsOf(ledger);
  assert.ok(spent.length > 0);
  const [result] = await evaluate({ directory, data: [visits] });
  assert.equal(result?.part, 'held-out');
  assert.ok(Math.abs((result.bitsPerByte ?? 0) * Math.LN2 - loss) < 1e-4, `${result.bitsPerByte} ${loss}`);
  const { curves } = await trainAlone({ directory });
  assert.equal(curves[0]?.comparison?.round, 6, 'the same samples are measured');
  assert.deepEqual(contentsOf(ledger), spent);

  const refusal = { code: 'no-best', message: /validation loss without noise/ };
  await assert.rejects(exportModel({ directory, file: join(folder, 'best.onnx'), best: true }), refusal);
  await assert.rejects(
    saveModel({ directory, path: join(folder, 'best'), kind: 'gguf', best: true }),
    refusal,
  );
});
