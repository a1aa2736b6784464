import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { exampleRun } from '@murmuration/base';
import { cachedSnapshots } from '@murmuration/models/hub';
import { createRun, freshNonce } from '@murmuration/peer';
import { modelFromFile } from '@murmuration/run';
import { openStore } from '@murmuration/store';
import { fetchRun } from '../../packages/peer/src/fetching/fetch-run.ts';
import { writeTinyChatModel } from '../tiny-chat-model.ts';
import { enterFolder } from './local-peer.ts';

const snapshots = 'cache/models--owner--tiny/snapshots';
const file = `${snapshots}/${'b'.repeat(40)}`;
const lora = { trains: { kind: 'lora', rank: 2 }, frozenBits: 8 };

async function fillCache(t: TestContext) {
  enterFolder(t);
  process.env.HF_HUB_CACHE = 'cache';
  mkdirSync(`${snapshots}/${'a'.repeat(40)}`, { recursive: true });
  await writeTinyChatModel(file, Array.from({ length: 300 }, (_, at) => `w${at}`).join(' '));
}

/** Fetches a run into a store that lacks only its weights. */
async function fetchWeights(request: object, change = () => {}) {
  const { model } = await modelFromFile({
    file,
    tokenizer: file,
    text: {},
    loss: { kind: 'cross-entropy' },
    ...request,
  });
  const { run, runId, blobs } = createRun({
    name: 'tiny',
    nonce: freshNonce(),
    founders: exampleRun.founders,
    model,
  });
  const store = openStore({ directory: run.nonce });
  try {
    for (const [cid, bytes] of blobs)
      if (cid !== run.initial.tensors && cid !== run.model.frozen?.tensors) await store.putBlob(cid, bytes);
    change();
    const before = readdirSync(run.nonce, { recursive: true });
    const network = { downloadBlob: () => Promise.reject(new Error('download')) };
    const from = await fetchRun(runId, { store, network, onWait() {} }, new AbortController().signal).then(
      () => 'cache',
      ({ message }) => message,
    );
    const added = readdirSync(run.nonce, { recursive: true }).filter(
      (path) => /baf|source/.test(path) && !before.includes(path),
    );
    return [from, added.length];
  } finally {
    store.close();
  }
}

test('fetchRun takes weights from the Hugging Face cache', async (t) => {
  await fillCache(t);
  for (const request of [lora, { ...lora, frozenBits: 4 }, {}])
    assert.deepEqual(await fetchWeights(request), ['cache', 1]);
});

test('fetchRun keeps nothing of a cached model that differs or is damaged', async (t) => {
  await fillCache(t);
  const path = `${file}/model.safetensors`;
  const bytes = readFileSync(path);
  for (const other of [Buffer.from(bytes).fill(0, 8_000, bytes.length >> 1), bytes.subarray(0, 9_000)])
    assert.deepEqual(await fetchWeights(lora, () => writeFileSync(path, other)), ['download', 0]);
});

test('cachedSnapshots takes no path for a repository', async (t) => {
  await fillCache(t);
  assert.equal(cachedSnapshots('owner/tiny').length, 2);
  for (const name of ['owner--tiny', '../owner/tiny', 'x\\..\\models--owner/tiny', 'owner/tiny@..', ''])
    assert.deepEqual(cachedSnapshots(name), []);
});
