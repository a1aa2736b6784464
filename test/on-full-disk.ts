/** Runs a case of `full-disk.slow.test.ts` in its mount namespace. Arguments: the case, a tmpfs, and another folder. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { appendFileSync, existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createPeer, textModel } from '@murmuration/peer';
import { backUp, exportModel, found, saveModel } from '@murmuration/run';
import { openStore } from '@murmuration/store';
import { startKeeper } from '../packages/peer/test/parts/model-nodes.ts';
import { offerOf, trunkOf } from './offered-parts.ts';
import { until } from './until.ts';

const [name, disk, elsewhere] = process.argv.slice(2);
const [directory, filler] = [join(disk, 'store'), join(disk, 'filler')];
const resize = (size: string) => execFileSync('mount', ['-o', `remount,size=${size}`, disk]);

function fill(): void {
  resize('32m');
  assert.throws(() => appendFileSync(filler, Buffer.alloc(2 ** 25)), { code: 'ENOSPC' });
}

async function keep(): Promise<void> {
  const trunk = trunkOf('model', 200_000);
  const [wolof, akan, later] = ['wolof', 'akan', 'later'].map((part) => offerOf(trunk, part));
  const founder = await startKeeper(join(elsewhere, 'founder'), trunk, () => false);
  let isFull = false;
  const onFull = () => {
    isFull = true;
  };
  const keeper = await startKeeper(directory, trunk, () => true, founder.node, {
    limits: () => ({}),
    onFull,
  });
  const has = (part) => keeper.catalog.weightsPath(part) !== undefined;
  for (const part of [wolof, akan]) await founder.offer(part);
  await until('it has both', () => has(wolof) && has(akan));
  await founder.stop();
  await keeper.catalog.change(() => undefined);

  fill();
  const other = await startKeeper(join(elsewhere, 'other'), trunk, () => true, keeper.node);
  await until('it has served both', () => [wolof, akan].every((part) => other.catalog.weightsPath(part)));
  fill();
  await other.offer(offerOf(trunk, 'wolof', { number: 2, withdraws: true }));
  await until('it lists the withdrawal', () => keeper.catalog.parts().some(({ state }) => !state));
  assert.deepEqual([has(wolof), has(akan)], [false, true]);

  rmSync(filler);
  await other.offer(later);
  await until('it has decided', () => isFull || has(later));
  assert.equal(has(later), false, 'the reserve stays free');
  resize('1g');
  await until('it continues', () => has(later));
  await Promise.all([keeper.stop(), other.stop()]);
  const store = openStore({ directory, readOnly: true });
  assert.ok(store.sent().find((line) => line.name === akan.tensors).bytes >= akan.weights.length);
  store.close();
}

async function rescue(): Promise<void> {
  const text = join(elsewhere, 'text.txt');
  writeFileSync(text, Array.from({ length: 400 }, (_, line) => `line ${line} of a text`).join('\n'));
  const model = textModel({ context: 16, width: 16, layers: 1, heads: 2 });
  await found({ directory, name: 'ours', model, batch: 2, steps: 2, rounds: 3 });
  const peer = await createPeer({
    config: { directory, data: [text], listen: ['/ip4/127.0.0.1/tcp/0'], mdns: false, threads: 1 },
  });
  await until('the run has ended', () => peer.status().phase === 'ended');
  await peer.stop();
  fill();
  assert.equal((await exportModel({ directory, file: join(elsewhere, 'model.onnx') })).round, 3);
  fill();
  await saveModel({ directory, kind: 'transformers', path: join(elsewhere, 'model') });
  assert.ok(existsSync(join(elsewhere, 'model/model.safetensors')));
  fill();
  assert.equal((await backUp({ directory, file: join(elsewhere, 'backup') })).round, 3);
}

await { keep, rescue }[name]();
