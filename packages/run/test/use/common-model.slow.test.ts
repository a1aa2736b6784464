import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after } from 'node:test';
import { continuingGraphOf } from '@murmuration/models';
import { createPeer, textModel } from '@murmuration/peer';
import { virtualTest } from '../../../../test/virtual-test.ts';
import {
  bestRound,
  evaluate,
  exportModel,
  found,
  generate,
  openCommonModel,
  readLog,
  statusOf,
} from '../../src/index.ts';

const folder = mkdtempSync(join(tmpdir(), 'murmuration-common-'));
after(() => rmSync(folder, { recursive: true, force: true }));

/** Bytes that are no UTF-8 count as one each. */
const sizeOf = (text: string): number => Buffer.byteLength(text.replaceAll('\ufffd', '?'));

virtualTest('the model is read while its peer trains, as it was after a certified round', async (context) => {
  const [directory, text] = [join(folder, 'peer'), join(folder, 'text.txt')];
  writeFileSync(text, Array.from({ length: 400 }, (_, line) => `line ${line} of a text`).join('\n'));
  const model = textModel({ context: 32, width: 32, layers: 1, heads: 2 });
  await found({ directory, name: 'ours', model, batch: 2, steps: 2 });
  const common = await openCommonModel(directory);
  assert.equal(common.newest().height, 0);

  const peer = await createPeer({
    config: { directory, data: [text], listen: ['/ip4/127.0.0.1/tcp/0'], mdns: false, threads: 1 },
  });
  context.after(() => peer.stop());
  const certified = Promise.withResolvers<void>();
  peer.on((event) => {
    if (event.kind === 'certified' && event.round >= 8) certified.resolve();
  });
  await certified.promise;
  const newest = common.newest();
  assert.ok(newest.height >= 6, `expected a round near 8, got ${newest.height}`);
  assert.match(newest.stateRoot ?? '', /^[0-9a-f]{64}$/);
  const checkpoint = newest.checkpoint({ adapters: 'merged' });
  assert.ok(checkpoint);
  assert.equal(checkpoint.config.n_head, 2);
  assert.ok(continuingGraphOf(checkpoint).graph.nodes.length > 0);

  const [measured] = await evaluate({ directory, data: [text] });
  assert.equal(measured?.part, 'held-out');
  assert.ok((measured?.bitsPerByte ?? 99) < 8);
  const file = join(folder, 'model.onnx');
  await exportModel({ directory, file });
  const how = { prompt: 'line 1', bytes: 20, temperature: 0 };
  assert.equal(sizeOf(await generate({ directory, ...how })), 20);
  assert.equal(sizeOf(await generate({ file, ...how })), 20);
  const { best, state } = await bestRound(directory);
  assert.equal(state?.round, best.round);
  const best20 = await generate({ directory, best: true, ...how });
  assert.equal(sizeOf(best20), 20);
  const [measuredBest] = await evaluate({ directory, data: [text], best: true });
  // Meanwhile a better round may have come.
  assert.ok((measuredBest?.bitsPerByte ?? 99) < best.loss / Math.LN2 + 0.1);
  assert.equal((await statusOf(directory)).pid, process.pid);
  await peer.stop();

  const last = common.newest();
  assert.ok(last.height >= newest.height);
  const roots = new Map<number, string>();
  await readLog({ directory, onRound: ({ height, stateRoot }) => roots.set(height, stateRoot) });
  assert.equal(last.stateRoot, roots.get(last.height));
  common.close();
});
