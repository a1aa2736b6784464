import assert from 'node:assert/strict';
import { test } from 'node:test';
import { exampleRun, parseRunConfig, peerSeedsOf, runIdOf, splitSeedOf } from '@murmuration/base';
import { differencesOf, readLedgerEntry } from '@murmuration/protocol';
import { describeTexts, train } from '@murmuration/run';
import { openStore } from '@murmuration/store';
import { amendedSettings } from '../../packages/run/src/amend/amended-settings.ts';
import { planNewRun } from '../../packages/run/src/train/plan.ts';
import { peer } from '../run-setting.ts';
import { sampleOf } from '../thorough.ts';
import { virtualTest } from '../virtual-test.ts';
import { kinds, writeInputs } from './kinds.ts';
import { enterFolder, peerOptions } from './local-peer.ts';

const rounds = 2;

async function trained(directory: string, request: object) {
  const ended = new AbortController();
  const onEvent = ({ kind }) => kind === 'ended' && ended.abort();
  const options = { ...peerOptions, directory, data: ['train'], rounds, signal: ended.signal, onEvent };
  await (await train({ ...options, ...request })).peer.finished;
  const store = openStore({ directory, readOnly: true });
  try {
    const { runId, identity } = store;
    const { tensors } = readLedgerEntry([...store.entries(rounds, 1)][0].bytes, runId);
    return { tensors, runId, key: identity.peer, secret: store.runSecret };
  } finally {
    store.close();
  }
}

const created = async (directory: string, request: object) =>
  (await (await planNewRun({ directory, ...request }, directory)).create()).run;

for (const [task, kind] of sampleOf(Object.entries(kinds), 9))
  virtualTest(`a seed repeats the trained weights of ${task}, and no key or secret`, async (t) => {
    await writeInputs(enterFolder(t), kind, 0.1);
    const tags = kind.unit === 'conversation' && { memorize: false };
    const request = { ...kind.job, ...kind.quick, ...tags, overlap: 0, seed: 0 };
    const [first, again] = [await trained('first', request), await trained('again', request)];
    assert.equal(again.tensors, first.tensors);
    for (const name of ['runId', 'key', 'secret']) assert.notDeepEqual(again[name], first[name], name);
    assert.notEqual((await trained('other', { ...request, seed: 1 })).tensors, first.tensors);
  });

for (const task of ['pretrain', 'local-part', 'table', 'encoder', 'images'])
  test(`the seed decides the initial weights of ${task}`, async (t) => {
    const kind = kinds[task];
    await writeInputs(enterFolder(t), kind, 0.1);
    const request = { ...kind.job, ...kind.quick, ...kind.declared, role: 'observer' };
    const weightsIn = async (directory: string, seed: number) =>
      (await created(directory, { ...request, seed })).initial.tensors;
    const first = await weightsIn('first', 0);
    assert.equal(await weightsIn('again', 0), first);
    assert.notEqual(await weightsIn('other', 1), first);
  });

test('describeTexts shows the validation split of the seed', async (t) => {
  await writeInputs(enterFolder(t), kinds.pretrain, 0.1);
  async function splitIn(directory: string, seed: number) {
    await created(directory, { ...kinds.pretrain.quick, data: ['train'], seed });
    return describeTexts({ directory, paths: ['train'] });
  }
  const first = await splitIn('first', 1);
  assert.deepEqual(await splitIn('again', 1), first);
  assert.notDeepEqual(await splitIn('other', 2), first);
});

test('peers have different seeds, which an amendment keeps even without the first founder', () => {
  const seed = { value: 7, founder: peer(1) };
  const run = parseRunConfig({ ...exampleRun, protocol: 9, seed, founders: [peer(1), peer(2)] });
  function seedsIn(run) {
    const named = { run, runId: runIdOf(run) };
    const peers = [1, 2, 3].map((index) => peerSeedsOf({ ...named, self: peer(index) }));
    return { split: splitSeedOf(named), peers };
  }
  assert.equal(new Set(seedsIn(run).peers.map(({ samples }) => samples)).size, 3);
  assert.deepEqual(seedsIn(amendedSettings(run, { founder: [peer(3)] }, [peer(1)])), seedsIn(run));
  assert.equal(differencesOf(run, { ...run, seed: { ...seed, value: 8 } })[0].follow, 'never');
  assert.throws(() => parseRunConfig({ ...run, protocol: 8 }), /protocol/);
});
