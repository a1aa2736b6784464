import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { encodeRunConfig, roleNeeds } from '@murmuration/base';
import { openStore } from '@murmuration/store';
import { createPeer, draftRun, misfitInWords, storeRun, textModel } from '../../src/index.ts';
import { createTinyRun, loopback } from '../tiny-run.ts';

const billion = { parameters: 1e9, hasInitialBlob: true, frozenValues: 0, frozenBytes: 0, deltaBytes: 2e7 };

test('roleNeeds counts frozen weights in the memory of peers that train, and on every disk', () => {
  const lora = {
    parameters: 2e7,
    hasInitialBlob: false,
    frozenValues: 7e9,
    frozenBytes: 4e9,
    deltaBytes: 1e6,
  };
  const [observer, training] = [roleNeeds(lora, 'observer', 4), roleNeeds(lora, 'training', 4)];
  assert.deepEqual([observer.memoryBytes, training.memoryBytes], [0.49e9, 4.92e9]);
  assert.deepEqual([observer.downloadBytes, observer.receivedBytes, training.receivedBytes], [4e9, 4e6, 3e6]);
  const { memoryBytes, memoryBytesMin } = roleNeeds(billion, 'observer');
  assert.deepEqual([memoryBytes, memoryBytesMin], [4.9e9, 1e9]);
});

test('misfitInWords proposes only the roles that fit', () => {
  const words = (memoryBytes: number, diskBytes: number): string | undefined =>
    misfitInWords(billion, 'training', { memoryBytes, diskBytes });
  assert.equal(words(32e9, 1e12), undefined);
  assert.match(words(16e9, 1e12) ?? '', /26\.4 GB of memory.*--trainer torch.*\(9\.40 GB\), or --observer/);
  assert.match(words(8e9, 1e12) ?? '', /available\. Hint: Pass --observer .*\(1\.00 GB\); or use a machine/);
  assert.match(words(32e9, 1e9) ?? '', /of disk space, and 1\.00 GB are available\. Hint: Free some space/);
  assert.equal(
    misfitInWords({ ...billion, parameters: 1e6 }, 'training', { memoryBytes: 3e8, diskBytes: 1e7 }),
    undefined,
  );
});

const options = { name: 'large', nonce: '0'.repeat(32) };
const large = textModel({ context: 32, width: 16_384, layers: 30, heads: 128 });

test('a peer refuses a run that is too large for its machine before it asks for the graph', async (t) => {
  const tiny = await createTinyRun();
  t.after(tiny.remove);
  const directory = join(tiny.directory, 'newcomer');
  const store = openStore({ directory });
  const { run, runId } = draftRun({ ...options, founders: [store.identity.peer], model: large });
  await storeRun(store, { run, runId, blobs: new Map([[runId, encodeRunConfig(run)]]) });
  store.close();
  const peer = await createPeer({ config: { ...loopback, directory, data: [tiny.text] } });
  t.after(() => peer.stop());
  await assert.rejects(peer.finished, {
    code: 'machine-too-small',
    message: /training needs at least 25\d\d\.\d GB of memory/,
  });
});

test('a large run waits longer and has a lower learning rate, unless its founder chose', async (t) => {
  const tiny = await createTinyRun();
  t.after(tiny.remove);
  const store = openStore({ directory: tiny.store(0) });
  const founders = [store.identity.peer];
  store.close();
  const model = textModel({ context: 32, width: 2_048, layers: 20, heads: 16 });
  const { round, inner } = draftRun({ ...options, founders, model }).run;
  assert.deepEqual(
    [round.graceMs, round.durationMaxMs, round.viewTimeoutMs, inner.learningRate],
    [101_000, 606_000, 101_000, 2.2e-4],
  );
  const chosen = draftRun({ ...options, founders, model, graceMs: 5, inner: { learningRate: 0.5 } }).run;
  assert.deepEqual([chosen.round.graceMs, chosen.inner.learningRate], [5, 0.5]);
});
