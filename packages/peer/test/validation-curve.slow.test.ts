import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { openStore } from '@murmuration/store';
import { virtualTest } from '../../../test/virtual-test.ts';
import { measuredCurve, measuredRounds, writeCommand } from '../src/index.ts';
import { createStage } from './stage.ts';

function curvesIn(directory: string, set?: string) {
  const store = openStore({ directory, readOnly: true });
  const curves = { ...measuredCurve(store, set), trained: measuredRounds(store) };
  store.close();
  return curves;
}

function writeLines(path: string, word: string): string {
  writeFileSync(path, Array.from({ length: 300 }, (_, line) => `${word} ${line}`).join('\n'));
  return path;
}

/** An untrained model of bytes guesses among 256 or so. */
function assertBeginsUntrained({ rounds }: ReturnType<typeof curvesIn>): void {
  const [first, last] = [rounds[0], rounds.at(-1)];
  assert.equal(first?.round, 0);
  assert.ok(Math.abs(first.loss - Math.log(256)) < 0.2 && first.loss !== last?.loss, JSON.stringify(rounds));
}

virtualTest(
  'nine rounds give curves of five points from round 0, and other data a round 0 of their own',
  async (t) => {
    const { run, start } = await createStage(t, { rounds: 9, steps: 8 });
    const set = writeLines(join(run.store(0), '..', 'set.txt'), 'Every line has a number');
    const first = await start({ evaluate: [set] });
    await first.until(() => first.peer.status().sets?.[0]?.round === 9);
    await first.peer.stop();
    const [own, other] = [curvesIn(run.store(0)), curvesIn(run.store(0), set)];
    for (const curve of [own, other]) {
      assertBeginsUntrained(curve);
      assert.ok(curve.rounds.length >= 5, JSON.stringify(curve.rounds));
    }
    assert.deepEqual(own.trained, own.rounds.slice(1), 'round 0 cannot be the best round');

    const second = await start({ data: [writeLines(join(run.store(0), '..', 'new.txt'), 'line')] });
    await second.hasEndedAt(9);
    writeCommand(run.store(0), 'ending', { rounds: 14, number: 0 });
    await second.until(() => second.peer.status().heldOut?.round === 14);
    await second.peer.stop();
    const changed = curvesIn(run.store(0));
    assert.notEqual(changed.sample, own.sample);
    assertBeginsUntrained(changed);
  },
);

virtualTest('a peer that joins after some rounds measures the same round 0 as the founder', async (t) => {
  const { run, start } = await createStage(t, { rounds: 100_000 });
  const set = join(run.store(0), '..', 'set.txt');
  writeFileSync(set, 'One batch has room for this.');
  const founder = await start({ evaluate: [set] });
  await founder.until(() => founder.peer.status().round >= 5);
  const friend = await start({ evaluate: [set], bootstrap: founder.peer.addresses() }, 1);
  await friend.until(() => friend.peer.status().heldOut !== undefined);
  await Promise.all([founder.peer.stop(), friend.peer.stop()]);
  assertBeginsUntrained(curvesIn(run.store(1)));
  const [early, late] = [0, 1].map((index) => curvesIn(run.store(index), set).rounds[0]);
  assert.equal(late?.round, 0);
  assert.deepEqual(late, early);
});
