import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { createPeer, textModel } from '@murmuration/peer';
import {
  evaluate,
  exportModel,
  found,
  generate,
  type LogRound,
  pictureOf,
  readLog,
  removeFolder,
  statusOf,
  stopPeer,
  verify,
} from '../src/index.ts';

const folder = mkdtempSync(join(tmpdir(), 'murmuration-run-'));
after(() => rmSync(folder, { recursive: true, force: true }));

test('a program founds a run, follows it, audits it and uses its model without a command line', {
  timeout: 240_000,
}, async () => {
  const [directory, text] = [join(folder, 'peer'), join(folder, 'text.txt')];
  writeFileSync(text, Array.from({ length: 400 }, (_, line) => `line ${line} of a text`).join('\n'));
  const model = textModel({ context: 32, width: 32, layers: 1, heads: 2 });
  const { runId, peer: id } = await found({ directory, name: 'ours', model, batch: 2, steps: 2 });
  const { rules, ...known } = await statusOf(directory);
  assert.equal(rules?.aggregation.rule, 'mean');
  assert.deepEqual(known, {
    runId,
    peer: id,
    pid: null,
    closed: false,
    excluded: [],
    round: 0,
    stateRoot: null,
    evaluations: null,
    status: null,
  });

  const listen = ['/ip4/127.0.0.1/tcp/0'];
  const peer = await createPeer({ config: { directory, data: [text], listen, mdns: false, threads: 1 } });
  const fourth = Promise.withResolvers<void>();
  const stopListening = peer.on((event) => {
    if (event.kind === 'certified' && event.round >= 4) fourth.resolve();
  });
  await Promise.race([fourth.promise, peer.finished]);
  stopListening();
  assert.equal((await statusOf(directory)).pid, process.pid);
  assert.throws(() => removeFolder(directory), { name: 'RunError', code: 'not-stopped' });
  await peer.stop();

  const { round, stateRoot, status } = await statusOf(directory);
  assert.deepEqual((await pictureOf(directory)).summary, await statusOf(directory));
  assert.ok(round >= 4);
  assert.deepEqual([status?.status.round, status?.status.trains, status?.roster], [round, true, [id]]);
  const rounds: LogRound[] = [];
  const log = await readLog({ directory, from: 2, last: 2, onRound: (one) => rounds.push(one) });
  assert.deepEqual([log.rounds, rounds.map(({ height }) => height)], [round, [round - 1, round]]);
  assert.deepEqual([log.peers[0]?.peer, log.peers[0]?.rounds], [id, 2]);
  assert.equal(rounds.at(-1)?.stateRoot, stateRoot);
  const { fault, height, replayed } = await verify({ directory });
  assert.deepEqual([fault, height, replayed], [undefined, round, [{ from: 1, to: round, base: 0 }]]);

  const [result] = await evaluate({ directory, data: [text], threads: 1 });
  assert.deepEqual([result?.data, result?.part], [text, 'held-out']);
  assert.ok((result?.bitsPerByte ?? 0) > 0);
  const file = join(folder, 'model.onnx');
  await exportModel({ directory, file });
  assert.ok(statSync(file).size > 0);
  const other = join(folder, 'other.txt');
  writeFileSync(other, 'a text that nobody trains on, not even 4 KiB of it');
  const [fromFolder] = await evaluate({ directory, data: [other] });
  const [fromFile] = await evaluate({ file, data: [other] });
  for (const { part, measured, unit } of [fromFolder, fromFile].flatMap((one) => one ?? []))
    assert.deepEqual([part, measured, unit], ['all', 51, 'tokens']);
  assert.ok(Math.abs((fromFolder?.loss ?? 0) - (fromFile?.loss ?? 9)) < 1e-4);
  const how = { prompt: 'line ', bytes: 8, temperature: 0 };
  assert.equal(await generate({ directory, ...how }), await generate({ file, ...how }));

  await stopPeer(directory);
  removeFolder(directory);
  assert.equal(existsSync(directory), false);
  assert.throws(() => removeFolder(folder), { code: 'missing' }, 'a folder of something else');
  assert.ok(existsSync(text));
});
