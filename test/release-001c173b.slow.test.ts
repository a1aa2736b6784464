/** What `releases/README.md` states about the data directories of 0.9.0. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { promisify } from 'node:util';
import {
  currentLink,
  evaluate,
  parseRunLink,
  peerOf,
  predict,
  readLog,
  saveModel,
  settingsOf,
  startPeer,
  statusOf,
  trainPersonal,
  verify,
} from '@murmuration/run';
import { pythonFolder } from '@murmuration/trainer';
import { runMurmur } from '../packages/cli/test/murmur-process.ts';
import { readSafetensors } from '../packages/models/src/files/folder/read-safetensors.ts';
import { loopback } from '../packages/peer/test/tiny-run.ts';
import { assertOpensAndExports, assertReplaysBeyond } from './releases/assertions.ts';
import { resume } from './releases/resume.ts';
import { unpack as unpackArchive } from './releases/unpack.ts';
import { torchPython } from './torch-python.ts';
import { until } from './until.ts';
import { virtualTest } from './virtual-test.ts';

const unpack = (t, archive: string) => unpackArchive(t, `001c173b/${archive}`);

/** With the run's format, and the round and state root that the release reported. */
const stores = [
  ['class-sums', ['a', 'b'], 9, 4, 'ccaded09174cbff2bc794de07591181be1c0ef9628a9c168edacf213345bb366'],
  ['turns-handed', ['a'], 9, 4, '30c22d14c3de693a5a41991147d999d6a1b25012258d3d3b164a952a810597f5'],
  ['turns-handed', ['b'], 9, 7, 'fe54f78544ccacb9b234795db83e4fac1d091fc4a85f419f72f297bde45a303e'],
  ['turns', ['a'], 9, 32, '2e9d950061f6bcadd556a3f4719526efeab223951b563a48b68d92cffed5d1e8'],
  ['turns', ['b'], 9, 30, 'b3323a70f187e73c2b2da12cb699787ae49322c6ee8fffdccb16364bc9c4481f'],
  ['speech', ['peer'], 9, 4, 'b3fc2a629c5fee16bf34f9a8812b982cb6eda71adb19b822869adf974c82ac02'],
  ['no-choice', ['peer'], 7, 4, '0bf9a530228e2838848945a9dce7e8ecaaee384ca66f474c25df836d9afd0128'],
  ['private-table', ['peer'], 7, 5, '38b17c04b2756fde624bfbb5af44e0e9827b22e4141b2d156a9fdce498b3c677'],
  ['open', ['peer'], 1, 5, '645cbdc17523e3f547550f5bd0d902f948f178599d61a7ae0ed173bc7fc20d5c'],
] as const;

for (const [archive, names, format, round, stateRoot] of stores)
  virtualTest(`${archive} (${names}) opens at its round and state root, and exports it`, async (t) => {
    for (const directory of names.map(unpack(t, archive))) {
      assert.equal((await settingsOf(directory)).protocol, format);
      await assertOpensAndExports(directory, round, stateRoot);
    }
  });

/** As `murmur start` does, or `murmur join` with the link of the running peer `joins`. */
async function start(at, store: string, { joins, ...options } = {}) {
  const [events, notices] = [[], []];
  const request = {
    ...loopback,
    directory: at(store),
    ...(!options.trainer && { data: [at(store === 'peer' ? 'data' : `data-${store}`)] }),
    limits: { onBattery: true },
    serves: true,
    handsOver: true,
    onEvent: (event) => void events.push(event),
    onProgress: ({ message }) => void notices.push(message),
    ...options,
  };
  const peer = await startPeer(request, joins && (await currentLink(at(joins))));
  async function sent(kind: string, accepts = (_) => true) {
    const find = () => events.find((event) => event.kind === kind && accepts(event));
    await Promise.race([until(`${store} sends ${kind}`, find), peer.finished]);
    return find();
  }
  const trainsBeyond = (height: number) => sent('certified', ({ own, round }) => own && round > height);
  function runsFor(seconds: number) {
    const from = events.length;
    const statuses = () => events.slice(from).filter(({ kind }) => kind === 'status');
    return until(`${store} has run for ${seconds} s`, () => statuses().length > seconds);
  }
  return { peer, events, notices, sent, trainsBeyond, runsFor };
}

const statusText = async (directory: string) => (await runMurmur('status', '--store', directory)).stdout;

async function contributionsIn(directory: string) {
  const all = [];
  await readLog({ directory, from: 1, onRound: ({ contributions }) => all.push(...contributions) });
  return all;
}

virtualTest('class-sums has the sums of two sites, their ε, and its accuracy', async (t) => {
  const at = unpack(t, 'class-sums');
  for (const directory of [at('a'), at('b')]) {
    assert.equal((await statusOf(directory)).status.status.probe.sites, 2);
    assert.match(await statusText(directory), /\b7\.99\b/);
  }
  const [{ classification }] = await evaluate({ directory: at('a'), data: [at('data-b')] });
  assert.equal(classification.accuracy, 0.9875);
});

for (const privacySpent of [7.99, 8])
  virtualTest(`class-sums resumes with ε = ${privacySpent} spent, and sends no new sums`, async (t) => {
    const at = unpack(t, 'class-sums');
    const sums = () => ['a', 'b'].map((name) => readFileSync(at(`${name}/engine/class-sums`)));
    const before = sums();
    const a = await start(at, 'a', { privacySpent });
    const b = await start(at, 'b', { privacySpent, joins: 'a' });
    for (const { sent } of [a, b]) {
      await sent('connected');
      assert.partialDeepStrictEqual(await sent('probe'), { sites: 2, hasOwnSums: true });
    }
    await a.runsFor(30);
    for (const { peer, events } of [a, b]) {
      assert.equal(peer.status().round, 4);
      assert.ok(Math.abs(peer.status().privacy.spent - privacySpent) < 0.01);
      assert.ok(!events.some(({ kind }) => kind === 'contributed'));
    }
    for (const { peer } of [b, a]) await peer.stop();
    assert.deepEqual(sums(), before);
  });

virtualTest('copies of private peers refuse to start until they are told what is spent', async (t) => {
  const code = 'spending-unknown';
  for (const store of ['a', 'b'])
    await assert.rejects(resume(unpack(t, 'class-sums'), { store, data: `data-${store}` }), { code });
  await assert.rejects(resume(unpack(t, 'private-table')), { code });
});

virtualTest('private-table has its ε, asks nobody for privacy, and resumes', async (t) => {
  const at = unpack(t, 'private-table');
  assert.match(await statusText(at('peer')), /\b1\.87\b/);
  assert.equal((await settingsOf(at('peer'))).privacy, undefined);
  await resume(at, { privacySpent: 2 });
  await assertReplaysBeyond(at('peer'), 5);
  assert.ok((await statusOf(at('peer'))).status.status.privacy.spent > 2);
  const claims = (await contributionsIn(at('peer'))).map(({ claim }) => claim);
  assert.deepEqual(new Set(claims), new Set([undefined]));
});

virtualTest('turns-handed has b as its only member, until the vote returns to a', async (t) => {
  const at = unpack(t, 'turns-handed');
  const membersIn = async (store: string) => (await verify({ directory: at(store) })).members;
  for (const store of ['a', 'b']) assert.deepEqual(await membersIn(store), [peerOf(at('b'))]);
  const [b, a] = [await start(at, 'b'), await start(at, 'a', { joins: 'b' })];
  await a.trainsBeyond(7);
  await until('a has the vote', () => a.peer.status().role === 'member');
  for (const { peer } of [b, a]) await peer.stop();
  assert.deepEqual(await membersIn('a'), [a.peer.id]);
  await assertReplaysBeyond(at('a'), 7);
});

virtualTest('turns has a personal model, and steps that b sends once it meets a', async (t) => {
  const at = unpack(t, 'turns');
  const alone = await start(at, 'b');
  await alone.sent('opened', ({ isReading }) => !isReading);
  await alone.peer.stop();
  const prompt = ['--prompt', 'swift', '--bytes', '8'];
  const { code, stderr } = await runMurmur('generate', '--store', at('b'), '--personal', ...prompt);
  assert.equal(code, 0, stderr);
  async function isStale() {
    let hasTrained = false;
    await trainPersonal({ directory: at('b'), onProgress: () => (hasTrained = true) });
    return hasTrained;
  }
  assert.equal(await isStale(), false);

  const a = await start(at, 'a');
  await a.sent('opened', ({ isReading }) => !isReading);
  await a.runsFor(15);
  assert.partialDeepStrictEqual(a.peer.status(), { round: 32, rests: { reason: 'restored' } });
  const b = await start(at, 'b', { joins: 'a' });
  assert.ok((await b.sent('offline-steps-sent')).steps >= 34);
  await b.trainsBeyond(32);
  for (const { peer } of [b, a]) await peer.stop();
  await assertReplaysBeyond(at('b'), 32);
  assert.equal(await isStale(), true);
});

virtualTest('speech reads its clips, resumes, and transcribes', async (t) => {
  const at = unpack(t, 'speech');
  const events = await resume(at);
  assert.equal(events.find(({ kind }) => kind === 'samples').count, 24);
  await assertReplaysBeyond(at('peer'), 4);
  const [file, rows] = [at('data/01.wav'), []];
  await predict({ directory: at('peer'), data: [file] }, (some) => rows.push(...some));
  assert.deepEqual(
    rows.map((row) => [row.file, typeof row.prediction, row.problem]),
    [[file, 'string', null]],
  );
});

virtualTest(
  'no-choice, if its owner confirms it, memorizes all its files with the received mail and a phone number',
  async (t) => {
    const at = unpack(t, 'no-choice');
    const { peer, sent, trainsBeyond } = await start(at, 'peer', {
      memorize: true,
      sentMail: false,
      contactDetails: true,
    });
    await trainsBeyond(4);
    await peer.stop();
    const { documents, formats, translations, findings, training } = await sent('documents');
    assert.deepEqual([formats.mail.documents, formats.table.documents, translations.length], [12, 60, 1]);
    assert.deepEqual(
      training.studiedFiles,
      ['mail.mbox', 'notes.md', 'pairs.csv'].map((name) => at(`data/${name}`)),
    );
    assert.partialDeepStrictEqual(findings, [{ what: 'phone number', isLeftOut: false }]);
    assert.equal(documents, 73);
    await assertReplaysBeyond(at('peer'), 4);
  },
);

virtualTest('no-choice stops memorizing', async (t) => {
  const { peer, sent } = await start(unpack(t, 'no-choice'), 'peer');
  const { fineTuning, training } = await sent('documents');
  assert.deepEqual([fineTuning.memorize, training.study], [false, undefined]);
  await peer.stop();
});

virtualTest('open has no secret, and resumes', async (t) => {
  const at = unpack(t, 'open');
  assert.equal((await statusOf(at('peer'))).closed, false);
  assert.equal(parseRunLink(readFileSync(at('link.txt'), 'utf8').trim()).secret, undefined);
  await resume(at);
  await assertReplaysBeyond(at('peer'), 5);
});

const withPyTorch = { skip: torchPython.skip, timeout: 240_000 };

test('attached opens after its kill, and a job adds to its unsent steps', withPyTorch, async (t) => {
  const at = unpack(t, 'attached');
  const directory = at('peer');
  const stateRoot = 'fd0350de05c09bdde290f1133f7334af818aad24acbac7e3a9135bd1ae904303';
  assert.partialDeepStrictEqual(await statusOf(directory), { round: 2, stateRoot });
  const verdict = await verify({ directory, parameters: true });
  assert.partialDeepStrictEqual(verdict, { fault: undefined, height: 2, stateRoot, run: { protocol: 9 } });
  const { peer, sent, trainsBeyond } = await start(at, 'peer', { trainer: [`attach:${at('jobs')}`] });
  try {
    assert.equal((await sent('status', ({ status }) => status.step > 0)).status.step, 50);
    const env = { ...process.env, MURMURATION_ATTACH: at('jobs'), PYTHONPATH: pythonFolder };
    await promisify(execFile)(torchPython.path, [at('job.py'), '10'], { env, signal: t.signal });
    assert.equal((await trainsBeyond(2)).round, 3);
  } finally {
    await peer.stop();
  }
  assert.equal((await contributionsIn(directory)).at(-1).steps, 20);
  await assertReplaysBeyond(directory, 2);
  assert.equal((await saveModel({ directory, path: at('out'), kind: 'transformers' })).round, 3);
  assert.deepEqual(readSafetensors(at('out/model.safetensors')).get('head.weight').shape, [64, 16]);
});
