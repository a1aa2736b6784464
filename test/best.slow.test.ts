import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createPeer, textModel } from '@murmuration/peer';
import { readLedgerEntry } from '@murmuration/protocol';
import { exportModel, found, openCommonModel } from '@murmuration/run';
import { openStore } from '@murmuration/store';
import { runMurmur } from '../packages/cli/test/murmur-process.ts';
import { putMeasured } from '../packages/peer/src/measured-rounds.ts';
import { temporaryFolder } from './temporary-folder.ts';
import { until } from './until.ts';
import { virtualTest } from './virtual-test.ts';

virtualTest('--best replays a best round that was not saved, and warns where it cannot', async (t) => {
  const folder = temporaryFolder(t);
  const [directory, text, file] = ['peer', 'text.txt', 'model.onnx'].map((name) => join(folder, name));
  writeFileSync(text, Array.from({ length: 400 }, (_, line) => `line ${line} of a text`).join('\n'));
  const model = textModel({ context: 16, width: 16, layers: 1, heads: 2 });
  const { runId } = await found({ directory, name: 'ours', model, batch: 2, steps: 2, snapshotEvery: 16 });
  const listen = ['/ip4/127.0.0.1/tcp/0'];
  const peer = await createPeer({
    config: { directory, data: [text], listen, mdns: false, threads: 1, dailyWrites: 1 },
  });
  await until('it has trained', () => peer.status().round >= 22).finally(() => peer.stop());

  const store = openStore({ directory });
  const { sample, round: saved } = store.bestState();
  assert.ok(saved < 16);
  const snapshot = 16 * Math.floor((store.lastHeight() - 4) / 16);
  const [second, best] = [snapshot + 1, snapshot + 3];
  putMeasured(store, { round: second, loss: 2 * Math.LN2, sample });
  putMeasured(store, { round: best, loss: Math.LN2, sample });
  const [early, late] = [snapshot, best].map((round) =>
    store.blobPath(readLedgerEntry(store.entries(round, 1)[0].bytes, runId).contributions[0].blob),
  );
  store.close();
  rmSync(early);

  const common = await openCommonModel(directory, { best: true });
  assert.equal(common.newest().height, best);
  common.close();
  assert.equal((await exportModel({ directory, file, best: true })).round, best);

  rmSync(late);
  const { code, stdout, stderr } = await runMurmur(
    'export',
    join(folder, 'out'),
    '--best',
    '--store',
    directory,
  );
  assert.equal(code, 0, stderr);
  assert.match(stdout, new RegExp(`round ${second}`));
  assert.match(stderr, new RegExp(`uses round ${second} .*2\\.0.*not round ${best} .*1\\.0`, 's'));
});
