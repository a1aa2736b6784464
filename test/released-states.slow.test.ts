import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type EvaluationSet, encodeSet, shippedSet } from '@murmuration/datasets';
import { evaluationsIn, type LogRound, readLog, release, saveModel } from '@murmuration/run';
import { createStage, type StagedPeer } from '../packages/peer/test/stage.ts';
import { until } from './until.ts';
import { virtualTest } from './virtual-test.ts';

const text = encodeSet({
  kind: 'text',
  items: [{ text: 'line 7 is followed by line 8\nline 8 is followed by line 9\n'.repeat(4) }],
});

const roundOf = ({ peer }: StagedPeer): number => peer.status().round;

virtualTest(
  'members agree on results, a limit holds the run, and founders release a state that they have looked at',
  async (t) => {
    const { run, start } = await createStage(t, {
      rounds: 400,
      founders: 2,
      quorum: 'byzantine',
      evaluation: {
        every: 4,
        sets: [
          { name: 'lines', kind: 'text', file: text, limit: { atMost: 1 } },
          { name: 'manners', kind: 'prompts', file: encodeSet(shippedSet('manners-fr') as EvaluationSet) },
        ],
      },
    });
    const first = await start();
    const second = await start({ bootstrap: first.peer.addresses() }, 1);
    const [ada, bo] = [run.store(0), run.store(1)];
    await assert.rejects(release({ directory: ada }), { code: 'not-evaluated', message: /every 4 rounds/ });
    for (const { until, events } of [first, second])
      await until(() => events.some(({ kind }) => kind === 'evaluated'));

    const seen = await evaluationsIn(ada);
    const { round = 0, results = [] } = seen?.newest ?? {};
    assert.ok(round > 0 && round % 4 === 0, `${round}`);
    assert.ok((results[0]?.value ?? 0) > 1_000_000, 'more than a bit per byte');
    assert.equal(seen?.held?.round, round);

    const before = roundOf(first);
    await first.until(() => roundOf(first) > before + 2);
    await assert.rejects(release({ directory: ada, round }), {
      code: 'held',
      message: /lines: .* bits\/byte \(limit: at most 0\.000\)\. Review .*--reviewed/,
    });
    await assert.rejects(release({ directory: ada, round: round + 1 }), { code: 'not-evaluated' });
    await assert.rejects(release({ directory: ada, round: 399 }), { message: /399 is not final/ });

    const reviewed = 'read | it';
    const alone = await release({ directory: ada, round, reviewed, note: '<b>ours</b>' });
    assert.deepEqual([alone.release?.isValid, alone.release?.needed, alone.isKept], [false, 2, true]);
    const both = await release({ directory: bo, round, reviewed });
    assert.equal(both.round, round);
    for (const { until, events } of [first, second])
      await until(() => events.some((event) => event.kind === 'released' && event.round === round));
    const known = await evaluationsIn(bo);
    assert.deepEqual([known?.releases.length, known?.releases[0]?.signers.length], [1, 2]);

    const told: LogRound[] = [];
    await readLog({ directory: bo, onRound: (one) => told.push(one) });
    assert.equal(told.find((one) => one.release)?.height, round);
    assert.ok(told.some(({ evaluated }) => evaluated?.[0]?.round === round));

    const path = join(run.directory, 'released');
    const saved = await saveModel({ directory: ada, path, kind: 'transformers', release: true });
    assert.deepEqual([saved.round, saved.evaluation?.release?.isValid], [round, true]);
    const card = readFileSync(join(path, 'README.md'), 'utf8');
    assert.match(card, /This is a release.*reviewed the results: “read \\\| it”, “\\<b\\>ours\\<\/b\\>”/s);
    const newest = await saveModel({
      directory: ada,
      path: join(run.directory, 'newest'),
      kind: 'transformers',
    });
    assert.deepEqual([newest.evaluation?.release, newest.evaluation?.newestRelease], [null, round]);

    await release({ directory: ada, withdraw: true });
    assert.equal((await evaluationsIn(ada))?.releases[0]?.isValid, false);
    for (const { until, events } of [first, second])
      await until(() => events.some((event) => event.kind === 'withdrawn' && event.round === round));
    await assert.rejects(saveModel({ directory: ada, path, kind: 'transformers', release: true }), {
      code: 'no-release',
    });
  },
);

virtualTest('founders release the last state of a run by what their own peers measured', async (t) => {
  const { run, start } = await createStage(t, {
    rounds: 3,
    founders: 2,
    quorum: 'byzantine',
    evaluation: { every: 2, sets: [{ name: 'lines', kind: 'text', file: text }] },
  });
  const first = await start();
  const second = await start({ bootstrap: first.peer.addresses() }, 1);
  await Promise.all([first.hasEndedAt(3), second.hasEndedAt(3)]);
  const isMeasured = async (directory: string): Promise<boolean> =>
    (await release({ directory }).catch(() => undefined))?.round === 3;
  for (const index of [0, 1]) await until('the last state is measured', () => isMeasured(run.store(index)));
  await first.until(() => first.events.some((event) => event.kind === 'released' && event.round === 3));
  const [found] = (await evaluationsIn(run.store(0)))?.releases ?? [];
  assert.deepEqual([found?.round, found?.isValid, found?.isAgreed], [3, true, false]);
});
