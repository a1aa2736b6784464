import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createPeer, textModel } from '@murmuration/peer';
import { openStore } from '@murmuration/store';
import { virtualTest } from '../../../../../test/virtual-test.ts';
import { type AloneNews, found, removeFolder, trainAlone, watchRun } from '../../../src/index.ts';
import { OwnWorkReader } from '../../../src/personal/baseline/own-work.ts';

/** All that the peer's engine and ledger hold. */
const contentsOf = (directory: string): string =>
  ['engine', 'blobs', 'snapshots', '']
    .flatMap((part) => {
      const folder = join(directory, part);
      const files = readdirSync(folder, { withFileTypes: true, recursive: part !== '' });
      return files.filter((file) => file.isFile() && !/^lock|-shm$|-wal$/.test(file.name));
    })
    .map(({ parentPath, name }) => {
      const path = join(parentPath, name);
      return `${path} ${readFileSync(path).toString('base64')}`;
    })
    .sort()
    .join('\n');

virtualTest(
  'trainAlone does the work of a peer without the others, and goes on where it was stopped',
  async (t) => {
    const folder = mkdtempSync(join(tmpdir(), 'murmuration-alone-'));
    t.after(() => rmSync(folder, { recursive: true, force: true }));
    const [directory, text, other] = ['peer', 'text.txt', 'other.txt'].map((name) => join(folder, name)) as [
      string,
      string,
      string,
    ];
    const write = (path: string, word: string): void =>
      writeFileSync(path, Array.from({ length: 400 }, (_, line) => `${word} ${line} of a text`).join('\n'));
    write(text, 'line');
    write(other, 'verse');
    const model = textModel({ context: 32, width: 32, layers: 1, heads: 2 });
    await found({ directory, name: 'ours', model, batch: 2, steps: 2, rounds: 8 });
    await assert.rejects(trainAlone({ directory }), { code: 'no-data' });

    const peer = await createPeer({
      config: {
        directory,
        data: [text],
        evaluate: [other],
        listen: ['/ip4/127.0.0.1/tcp/0'],
        mdns: false,
        threads: 1,
      },
    });
    const measured = Promise.withResolvers<void>();
    peer.on(() => {
      const { heldOut, sets } = peer.status();
      if (heldOut?.round === 8 && sets?.[0]?.round === 8) measured.resolve();
    });
    await measured.promise;
    await peer.stop();
    const before = contentsOf(directory);

    const ledger = openStore({ directory, readOnly: true });
    const late = {
      ...ledger,
      firstHeight: () => 5,
      chainEntries: (from: number, count: number) => (from < 5 ? [] : ledger.entries(from, count)),
    };
    const work = new OwnWorkReader(late, { self: peer.id, round: 0 });
    const rounds: (number | undefined)[] = [];
    for (let next = work.next(); next; next = work.next()) {
      rounds.push(next.round);
      work.take();
    }
    ledger.close();
    assert.deepEqual(rounds, [1, 2, 3, 4, 5, 6, 7, 8], 'pruned contributions count, too');

    const stop = new AbortController();
    const news: AloneNews[] = [];
    await trainAlone({
      directory,
      signal: stop.signal,
      onNews(one) {
        news.push(one);
        if (one.kind === 'trained' && one.round === 3) stop.abort();
      },
    });
    assert.deepEqual(
      news.flatMap((one) => (one.kind === 'trained' ? [one.round] : [])),
      [1, 2, 3],
    );
    const [once, twice] = [
      trainAlone({ directory, onNews: (one) => news.push(one) }),
      trainAlone({ directory }),
    ];
    await assert.rejects(twice, { code: 'locked' });
    const result = await once;
    assert.deepEqual(
      news.flatMap((one) => (one.kind === 'opened' ? [one.round] : [])),
      [0, 3],
    );
    assert.deepEqual(
      result.curves.map(({ set, comparison }) => [set, comparison?.round]),
      [
        [undefined, 8],
        ['other.txt', 8],
      ],
    );
    assert.equal(contentsOf(directory), before, 'nothing of the run has changed');

    const watch = await watchRun(directory);
    assert.deepEqual(watch.sets(), result.curves);
    assert.equal(watch.sets(), watch.sets());
    rmSync(join(directory, 'alone'), { recursive: true });
    const again = await trainAlone({ directory });
    assert.deepEqual(
      again.curves.map(({ alone }) => alone.at(-1)),
      result.curves.map(({ alone }) => alone.at(-1)),
      'a pause changes nothing',
    );
    watch.close();
    removeFolder(directory);
    assert.deepEqual(readdirSync(folder).sort(), ['other.txt', 'text.txt']);
  },
);
