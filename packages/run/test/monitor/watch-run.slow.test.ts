import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { readModelHeader, weightShapes } from '@murmuration/models';
import { createPeer, textModel } from '@murmuration/peer';
import { openStore } from '@murmuration/store';
import { found, modelFromFile, ownTexts, saveModel, watchRun } from '../../src/index.ts';

test('watchRun sees the rounds of a peer, who brought them, and what was learned', {
  timeout: 120_000,
}, async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-watch-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const [directory, text] = [join(folder, 'peer'), join(folder, 'text.txt')];
  writeFileSync(text, Array.from({ length: 400 }, (_, line) => `line ${line} of a text`).join('\n'));
  const model = textModel({ context: 32, width: 32, layers: 1, heads: 2 });
  await found({ directory, name: 'ours', model, batch: 2, steps: 2, rounds: 6, closed: true });
  const watch = await watchRun(directory);
  t.after(() => watch.close());
  const fresh = watch.look();
  assert.deepEqual(await ownTexts(directory), { paths: [] });
  assert.deepEqual([fresh.round, fresh.isRunning, fresh.run.isClosed], [0, false, true]);
  assert.deepEqual(
    [fresh.data, fresh.estimate, fresh.warnings, fresh.deltas],
    [undefined, undefined, [], []],
  );
  assert.deepEqual(watch.curves(), { rounds: [], heldOut: [] });

  const peer = await createPeer({
    config: {
      directory,
      data: [text],
      listen: ['/ip4/127.0.0.1/tcp/0'],
      mdns: false,
      threads: 1,
      nickname: 'Ana',
    },
  });
  const ended = Promise.withResolvers<void>();
  peer.on(({ kind }) => {
    if (kind === 'ended') ended.resolve();
  });
  await ended.promise;
  assert.ok(watch.look().isRunning);
  await peer.stop();

  // Its last line is ended.
  const bytes = statSync(text).size + 1;
  assert.deepEqual(await ownTexts(directory), { paths: [text], read: { files: 1, bytes } });
  const picture = watch.look();
  assert.deepEqual([picture.round, picture.isRunning], [6, false]);
  assert.deepEqual(picture.findings, [{ kind: 'ended', weight: 'good' }]);
  const [own, ...others] = picture.peers;
  assert.deepEqual([own?.peer, own?.isMember, own?.share, others.length], [peer.id, true, 1, 0]);
  assert.equal(own?.nickname, 'Ana');
  assert.deepEqual([own?.weight, own?.state, picture.estimate], [1, 'offline', undefined]);
  const { parameters } = watch.run.initial;
  assert.deepEqual(picture.run.model, {
    parameters,
    trainedParameters: parameters,
    isPretrained: false,
    isChat: false,
  });
  assert.deepEqual([picture.data?.files, picture.data?.bytes], [1, bytes]);
  const trainedBytes = (picture.status?.step ?? 0) * 2 * 32;
  const passes = (picture.data?.passes ?? 0) / (trainedBytes / bytes);
  assert.ok(passes >= 1 && passes < 1.5, `the validation split is not trained on: ${passes}`);
  const { rounds, heldOut } = watch.curves();
  assert.deepEqual(
    rounds.map(({ round }) => round),
    [1, 2, 3, 4, 5, 6],
  );
  assert.equal(
    rounds.reduce((sum, { tokens }) => sum + tokens, 0),
    own?.tokens,
  );
  assert.equal(heldOut[0]?.round, 0);
  assert.ok(heldOut.length > 1);
  assert.deepEqual(watch.sets()[0]?.common, heldOut);
  assert.deepEqual(
    watch.curves(5).rounds.map(({ round }) => round),
    [5, 6],
  );
});

test('watchRun names the port of an unreachable peer that has saved none, or port 0', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-watch-'));
  const model = textModel({ context: 32, width: 32, layers: 1, heads: 2 });
  const { peer } = await found({ directory, name: 'ours', model });
  const store = openStore({ directory });
  const watch = await watchRun(directory);
  t.after(() => {
    watch.close();
    store.close();
    rmSync(directory, { recursive: true, force: true });
  });
  const put = (key: string, value: unknown) => store.putSetting(key, Buffer.from(JSON.stringify(value)));
  const ports = () => watch.look().findings.map((finding) => finding.kind === 'unreachable' && finding.port);
  const surroundings = { reachable: false, tried: [{ address: '/ip4/203.0.113.1/tcp/4151' }] };
  put('status', {
    status: { peer, phase: 'running', role: 'member', members: 1, connected: 0, surroundings },
  });
  assert.deepEqual(ports(), [4_151]);
  put('port', 0);
  assert.deepEqual(ports(), [4_151]);
  put('peer-config', { listen: ['4152'] });
  assert.deepEqual(ports(), [4_152]);
  put('port', 4_153);
  assert.deepEqual(ports(), [4_153]);
});

test('watchRun names a pretrained model, and counts all its weights without the adapters', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-watch-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const [fresh, file, directory] = [join(folder, 'fresh'), join(folder, 'Tiny-1'), join(folder, 'peer')];
  await found({
    directory: fresh,
    name: 'fresh',
    model: textModel({ context: 32, width: 32, layers: 1, heads: 2 }),
  });
  await saveModel({ directory: fresh, path: file, kind: 'transformers' });
  writeFileSync(join(file, 'README.md'), 'Download it as somebody/Tiny-1');
  const { model, batch } = await modelFromFile({
    ...{ file, text: {}, context: 32, tokenizer: 'bytes' },
    loss: { kind: 'cross-entropy' },
    trains: { kind: 'lora', rank: 2 },
  });
  const { run } = await found({ directory, name: 'ours', model, batch });
  const watch = await watchRun(directory);
  t.after(() => watch.close());
  const sizes = weightShapes(readModelHeader(file)).map((shape) =>
    shape.reduce((count, size) => count * size, 1),
  );
  assert.deepEqual(watch.look().run.model, {
    name: 'Tiny-1',
    parameters: sizes.reduce((sum, size) => sum + size, 0),
    trainedParameters: run.initial.parameters,
    isPretrained: true,
    isChat: false,
  });
});
