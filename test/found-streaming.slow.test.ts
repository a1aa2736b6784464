import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { type Cid, nameBlob, nameVector } from '@murmuration/base';
import { frozenOf, prepareTraining, storeWeights, writeModel } from '@murmuration/graph';
import { graphOf, lazyGraphOf, openCheckpoint } from '@murmuration/models';
import { createRun, textModel } from '@murmuration/peer';
import { found, modelFromFile } from '@murmuration/run';
import { openStore } from '@murmuration/store';
import { folderOf, temporaryFolder } from '../packages/models/test/setting.ts';
import { llamaHeader } from './mock-hub.ts';

/** A matrix of 576 × 576 is two pieces. */
function checkpointFolder(t: TestContext): string {
  const { config, head, size } = llamaHeader({ width: 576, layers: 1, vocabulary: 260 });
  const values = new Uint16Array((size - head.length) / 2).map(
    (_, at) => 0x3c00 + (at % 251) + 0x8000 * ((at % 3) & 1),
  );
  const weights = Buffer.concat([head, new Uint8Array(values.buffer)]);
  return folderOf(t, [
    ['config.json', config],
    ['model.safetensors', weights],
  ]);
}

function storedBlob(directory: string, cid: Cid): Buffer {
  const store = openStore({ directory, readOnly: true });
  const bytes = readFileSync(store.blobPath(cid) as string);
  store.close();
  return bytes;
}

const request = { loss: { kind: 'cross-entropy' }, text: {} } as const;

test('found streams the same weights that quantizing whole tensors gives', async (t) => {
  const file = checkpointFolder(t);
  const choice = { ...request, trains: { kind: 'pattern', patterns: ['q_proj'] }, frozenBits: 4 } as const;
  const { model } = await modelFromFile({ ...choice, file, tokenizer: 'bytes', context: 8, streams: true });
  const directory = join(temporaryFolder(t), 'run');
  const shares: number[] = [];
  const { run, runId, peer } = await found({
    directory,
    name: 'x',
    model,
    onProgress: (share) => shares.push(share),
  });
  const whole = prepareTraining(graphOf(openCheckpoint(file)), choice);
  const frozen = storeWeights(frozenOf(whole.model), { tensor: whole.frozen.tensor });
  assert.equal(run.model.frozen?.tensors, nameBlob(frozen).cid);
  assert.ok(storedBlob(directory, nameBlob(frozen).cid).equals(frozen));
  assert.ok(storedBlob(directory, run.initial.tensors).equals(new Uint8Array(whole.parameters.buffer)));
  assert.equal(createRun({ name: 'x', nonce: run.nonce, founders: [peer], model }).runId, runId);
  assert.equal(shares.at(-1), 1);
});

test('preparing a lazy graph reads no matrix whole', (t) => {
  const checkpoint = openCheckpoint(checkpointFolder(t));
  const tensors = new Map(
    [...checkpoint.tensors].map(([name, tensor]) => {
      const isLarge = name.endsWith('proj.weight');
      return [name, isLarge ? { ...tensor, read: () => assert.fail(`${name} was read whole`) } : tensor];
    }),
  );
  for (const trains of [{ kind: 'all' }, { kind: 'lora', rank: 2 }] as const) {
    const choice = { ...request, trains, frozenBits: 'auto' } as const;
    const lazy = prepareTraining(lazyGraphOf({ ...checkpoint, tensors }, 0), choice);
    const whole = prepareTraining(graphOf(checkpoint), choice);
    assert.deepEqual(writeModel(lazy.model), writeModel(whole.model));
    assert.deepEqual(
      ...([lazy, whole].map(({ model, frozen }) => nameBlob(storeWeights(frozenOf(model), frozen)).cid) as [
        Cid,
        Cid,
      ]),
    );
    const pieces = Array.from(lazy.parameterPieces(), (piece) => new Uint8Array(piece.slice().buffer));
    assert.equal(nameBlob(Buffer.concat(pieces)).cid, nameVector(whole.parameters).cid);
  }
});

test('found removes a new folder when it is aborted', async (t) => {
  const directory = join(temporaryFolder(t), 'run');
  const model = textModel({ context: 32, width: 32, layers: 1, heads: 2 });
  await assert.rejects(found({ directory, name: 'x', model, signal: AbortSignal.abort() }), {
    name: 'AbortError',
  });
  assert.equal(existsSync(directory), false);
});
