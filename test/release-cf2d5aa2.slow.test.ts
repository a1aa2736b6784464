import assert from 'node:assert/strict';
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { saveConfig } from '@murmuration/peer';
import { backUp, describeTexts, restore, verify } from '@murmuration/run';
import { openStore } from '@murmuration/store';
import { runMurmur } from '../packages/cli/test/murmur-process.ts';
import { assertOpensAndExports, assertReplaysBeyond } from './releases/assertions.ts';
import { resume } from './releases/resume.ts';
import { unpack } from './releases/unpack.ts';
import { virtualTest } from './virtual-test.ts';

const home = 'state/murmuration/runs/club-1';

/** As the release reported them, and how each resumes. */
const stores = [
  ['replay', 'a', 29, 'cb4dcff334ed1845e086bc9122f8dd0019358ab4b36b5ae682cd08e8db25a096', { data: 'data-a' }],
  ['replay', 'b', 26, '26611b1983d575d051f486aabe9702e731863fe6eaf696ea0ebf5a1f1d62ae20'],
  [
    'private-killed',
    'peer',
    5,
    '2bcbd87797ed007c3d1404f713e9cd9f038e7872f32d898cbe9935e090326214',
    { privacySpent: 4 },
  ],
  ['classifier', 'peer', 6, 'a245bc8243958d73b7296d0c8cfa54edb28ccefd03875b924b3ac15701dc81d0', {}],
  ['home', home, 3, '3f18ff7ae716e42cbe6633b0434dbe45fe98df3b3ddac411c0106d7616f76907', {}],
] as const;

for (const [archive, store, round, stateRoot, resuming] of stores) {
  virtualTest(`${archive} (${store}) opens at its round and state root, and exports it`, (t) =>
    assertOpensAndExports(unpack(t, `cf2d5aa2/${archive}`)(store), round, stateRoot),
  );

  if (resuming)
    virtualTest(`${archive} resumes training, and its rounds replay`, async (t) => {
      const at = unpack(t, `cf2d5aa2/${archive}`);
      await resume(at, { store, ...resuming });
      await assertReplaysBeyond(at(store), round);
    });
}

virtualTest('the founder replays the peer that has left', async (t) => {
  const events = await resume(unpack(t, 'cf2d5aa2/replay'), {
    store: 'a',
    data: 'data-a',
    until: 'generative-replay',
  });
  assert.equal(events.find(({ kind }) => kind === 'generative-replay').count, 1);
});

virtualTest('named columns apply to the moved data', async (t) => {
  const at = unpack(t, 'cf2d5aa2/replay');
  assert.match((await describeTexts({ directory: at('b'), paths: [at('data-b')] })).beginning, /»\w+«$/);
});

virtualTest('the killed private peer has its ε, and its copy must be told what is spent', async (t) => {
  const at = unpack(t, 'cf2d5aa2/private-killed');
  assert.match((await runMurmur('status', '--store', at('peer'))).stdout, /\b1\.57\b/);
  await assert.rejects(resume(at), { code: 'spending-unknown' });
});

virtualTest('the unticked file stays out of the moved folder', async (t) => {
  const events = await resume(unpack(t, 'cf2d5aa2/home'), { store: home, until: 'opened' });
  const { left, training } = events.find(({ kind }) => kind === 'documents');
  assert.match(left.find(({ path }) => path.endsWith('unticked.md')).reason, /^excluded/);
  assert.doesNotMatch(training.studiedFiles.join(), /unticked/);
});

virtualTest(
  'the owner is asked if the unticked file was renamed, or the release had already lost it',
  async (t) => {
    const [renamed, lost, inPlace] = [0, 1, 2].map(() => unpack(t, 'cf2d5aa2/home'));
    for (const at of [renamed, inPlace]) renameSync(at('data/unticked.md'), at('data/diary.md'));
    for (const at of [lost, inPlace]) {
      const store = openStore({ directory: at(home) });
      saveConfig(store, { data: [at('data')], ...(at === inPlace && { exclude: [at('data/unticked.md')] }) });
      store.close();
    }
    for (const at of [renamed, lost, inPlace])
      await assert.rejects(resume(at, { store: home }), { code: 'restriction-lapsed' });
  },
);

virtualTest("the study's sums verify, and give its results", async (t) => {
  const at = unpack(t, 'cf2d5aa2/plan');
  assert.equal((await verify({ directory: at('a') })).sums.valid, 11);
  const { stdout } = await runMurmur('eval', '--all-sites', '--json', '--store', at('a'));
  const undated = (json) =>
    JSON.parse(json, (key, value) => (['date', 'version'].includes(key) ? undefined : value));
  const released = undated(readFileSync(at('results.json'), 'utf8'));
  // The tests of the event and its time ignored censoring.
  for (const column of [0, -1]) delete released.tableOne.columns.at(column).pValue;
  // P-values are computed for each report, and implementations of their distributions differ in the last digits.
  const apart = (results) => {
    const pValues = [];
    const rest = JSON.stringify(results, (key, value) => (key === 'pValue' ? pValues.push(value) : value));
    return { pValues, rest: JSON.parse(rest) };
  };
  const [own, earlier] = [apart(undated(stdout)), apart(released)];
  assert.deepEqual(own.rest, earlier.rest);
  for (const [at, p] of own.pValues.entries())
    assert.ok(Math.abs(p / earlier.pValues[at] - 1) < 1e-8, `${p}`);
});

virtualTest(
  'a restored backup asks before it trains on a table, which the release may have skipped',
  async (t) => {
    const at = unpack(t, 'cf2d5aa2/replay');
    writeFileSync(at('data-a/pairs.tsv'), 'en\tfr\nThe train is late.\tLe train est en retard.\n');
    await backUp({ directory: at('a'), file: at('backup') });
    await restore({ directory: at('restored'), file: at('backup') });
    const peer = { store: 'restored', data: 'data-a', until: 'opened', fork: true } as const;
    await assert.rejects(resume(at, peer), /pairs\.tsv would be trained on.*--confirm-data/s);
    await resume(at, { ...peer, confirmData: true });
  },
);
