import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { openStore } from '@murmuration/store';
import { virtualTest } from '../../../test/virtual-test.ts';
import { evaluationSets, measuredCurve } from '../src/index.ts';
import { createStage } from './stage.ts';

test('evaluationSets names sets by the end of their paths, and tells those of one name apart', () => {
  const paths = ['/a/fr', '/b/fr/', '/b/hi.txt', 'C:\\texts\\ru', '/b/hi.txt', '/'];
  assert.deepEqual(
    evaluationSets(paths).map(({ name }) => name),
    ['a/fr', 'b/fr', 'hi.txt', 'ru', ''],
  );
});

virtualTest(
  'a peer measures the common model on evaluation sets, and goes on without one that is gone',
  async (t) => {
    const { run, start } = await createStage(t, { rounds: 40 });
    const [near, far] = ['near.txt', 'far.txt'].map((name) => join(run.store(0), '..', name)) as [
      string,
      string,
    ];
    const write = (path: string, word: string): void =>
      writeFileSync(path, Array.from({ length: 300 }, (_, line) => `${word} ${line}`).join('\n'));
    write(near, 'Every line has a number');
    write(far, 'Ж ж Ж');
    const first = await start({ evaluate: [near, far] });
    await first.until(() => first.peer.status().sets?.length === 2);
    await first.peer.stop();

    rmSync(far);
    write(near, 'Other lines have numbers');
    const second = await start();
    const isMeasured = (): boolean => second.peer.status().sets?.some(({ round }) => round === 40) ?? false;
    await second.until(() => isMeasured() && second.events.some(({ kind }) => kind === 'set-unreadable'));
    await second.peer.stop();
    const told = second.events.filter(({ kind }) => kind === 'set-unreadable');
    assert.equal(told.length, 1, 'once');
    assert.match(JSON.stringify(told), /"set":"far.txt".*far\.txt/);
    const store = openStore({ directory: run.store(0), readOnly: true });
    const [own, other, gone] = [undefined, near, far].map((set) => measuredCurve(store, set));
    store.close();
    assert.equal(own?.rounds.at(-1)?.round, 40);
    assert.equal(other?.rounds.at(-1)?.round, 40);
    assert.equal(other?.rounds[0]?.round, 0);
    assert.ok(
      (other?.rounds[1]?.round ?? 0) > (gone?.rounds.at(-1)?.round ?? 0),
      'other text, another curve',
    );
    assert.ok((gone?.rounds.length ?? 0) > 1, 'what was measured stays');
  },
);

virtualTest(
  'a set that cannot be measured, or that the peer trains on, ends a start that names it',
  async (t) => {
    const { run, start } = await createStage(t, { rounds: 400 });
    const path = (name: string): string => join(run.store(0), '..', name);
    writeFileSync(path('empty.txt'), '');
    writeFileSync(path('photo.png'), Buffer.from('iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJ', 'base64'));
    for (const [set, problem] of [
      [path('none.txt'), /none\.txt/],
      [path('empty.txt'), /empty\.txt/],
      [path('photo.png'), /photo\.png/],
      [run.text, /overlaps this peer's training data/],
    ] as const) {
      const { peer } = await start({ evaluate: [set] });
      await assert.rejects(peer.finished, { code: 'bad-evaluation-set', message: problem });
      await peer.stop();
    }
  },
);
