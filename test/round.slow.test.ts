import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import { createPeer } from '@murmuration/peer';
import { evaluate, exportModel, openChat, saveModel, statusOf } from '@murmuration/run';
import { collectEvents, createTinyRun, loopback } from '../packages/peer/test/tiny-run.ts';
import { virtualTest } from './virtual-test.ts';

virtualTest('`round` chooses the model of an export, an evaluation and a chat', async (t) => {
  const tiny = await createTinyRun({ rounds: 6, snapshotEvery: 4 });
  t.after(tiny.remove);
  const directory = tiny.store(0);
  const { onEvent, until } = collectEvents();
  const peer = await createPeer({ config: { directory, data: [tiny.text], ...loopback } }, { onEvent });
  await until('ended');
  await peer.stop();

  const lossAt = async (round?: number) => (await evaluate({ directory, data: [tiny.text], round }))[0].loss;
  const [initial, early, last, newest] = [await lossAt(0), await lossAt(3), await lossAt(6), await lossAt()];
  assert.ok(initial > early && early > last && last === newest, `${[initial, early, last, newest]}`);
  assert.equal((await exportModel({ directory, file: `${tiny.directory}/3.onnx`, round: 3 })).round, 3);
  const chat = await openChat({ directory, round: 3, threads: 1 });
  await chat.close();
  assert.equal(chat.model.round, 3);
  await assert.rejects(openChat({ directory, round: 3, best: true }), { code: 'bad-settings' });
  await assert.rejects(lossAt(7), { code: 'no-round' });

  const path = `${tiny.directory}/export`;
  const save = async () => ({
    ...(await saveModel({ directory, path, kind: 'transformers', round: 4 })),
    card: readFileSync(`${path}/README.md`, 'utf8'),
  });
  const saved = await save();
  assert.match(saved.card, /certified rounds \| 4 of 6/);
  assert.notEqual(saved.stateRoot, (await statusOf(directory)).stateRoot);
  const database = new DatabaseSync(`${directory}/ledger.sqlite`);
  database.exec('DELETE FROM entries WHERE height < 6');
  database.close();
  assert.deepEqual(await save(), saved);
});
