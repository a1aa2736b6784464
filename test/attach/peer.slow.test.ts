/** A peer with `--trainer attach:FOLDER`. The jobs follow PROTOCOL.md by hand; `slurm.release.test.ts` has PyTorch's. */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { amend, backUp, exportModel, initRun, restore, saveModel, startPeer, verify } from '@murmuration/run';
import { readSafetensors } from '../../packages/models/src/files/folder/read-safetensors.ts';
import { encodings } from '../../packages/models/src/saving/encodings.ts';
import { writeSafetensors } from '../../packages/models/src/saving/write-safetensors.ts';
import { jobOf } from '../../packages/trainer/test/job-files.ts';
import { bounded } from '../bounded.ts';
import { enginePid } from '../engine-pid.ts';
import { enterFolder, peerOptions } from '../train/local-peer.ts';
import { until } from '../until.ts';

const { directory } = peerOptions;
const attached = { ...peerOptions, trainer: ['attach:jobs'] };
const config = '{"model_type": "unheard_of", "rope_theta": 10000.0}';
const first = Float32Array.from({ length: 32 }, (_, at) => at);

async function writeModel(files = { 'config.json': config }, name = 'model.safetensors', values = first) {
  mkdirSync('model', { recursive: true });
  const tensors = [['experts.weight', { shape: [2, 4, 4], read: () => values }]];
  await writeSafetensors(join('model', name), { tensors, encoding: encodings.bfloat16 });
  for (const [file, text] of Object.entries(files)) writeFileSync(join('model', file), text);
}

async function started(t, options = attached) {
  const events = [];
  const peer = await startPeer({ ...options, onEvent: (event) => events.push(event) });
  t.after(() => peer.stop());
  const rounds = () => events.findLast(({ kind }) => kind === 'certified')?.round ?? 0;
  await until('the peer rests', () => events.some(({ kind }) => kind === 'rests'));
  return { peer, events, rounds };
}

/** A job whose changes add 1 to each value of the run's first tensor. */
function liveJob(t, name) {
  const job = jobOf('jobs', name);
  const [{ shape }] = JSON.parse(readFileSync('jobs/run.json', 'utf8')).tensors;
  const [box, count] = [[0, shape.map(() => 0), shape], shape.reduce((product, size) => product * size)];
  let [sent, values] = [0, undefined];
  const timer = setInterval(() => {
    try {
      job.beat();
      if (job.state().parameters?.taken === sent) values = job.pull();
    } catch {
      // It is fenced off, or the test has ended.
    }
  }, 20);
  t.after(() => clearInterval(timer));
  return {
    values: () => values,
    async sends(facts) {
      const isWanted = ({ job, taken, wants }) => job === `job-${name}` && taken === sent && wants > 0;
      await until('the peer wants a change', () => isWanted(job.state()));
      job.send(++sent, 0, [box], Array(count).fill(1), facts);
    },
  };
}

async function exported(path, from = directory) {
  await saveModel({ directory: from, path, kind: 'transformers' });
  const [weights] = readdirSync(path).filter((name) => name.endsWith('.safetensors'));
  return readSafetensors(join(path, weights)).get('experts.weight').read();
}

test('init takes any folder of safetensors, and export returns it without code', bounded, async (t) => {
  enterFolder(t);
  await writeModel({
    'config.json': config,
    'tokenizer.model': '\0unread',
    'modeling.py': '',
    'notes.txt': '',
  });
  const { run } = await initRun({ directory, model: 'model' });
  assert.deepEqual([run.data, run.protocol, run.membership.silentAfter], [{ kind: 'own' }, 10, 0]);
  assert.deepEqual(await exported('out'), first);
  const files = ['README.md', 'config.json', 'model.safetensors', 'murmuration.json', 'tokenizer.model'];
  assert.deepEqual(readdirSync('out'), files);
  assert.equal(readFileSync('out/config.json', 'utf8'), config);
  assert.doesNotMatch(readFileSync('out/README.md', 'utf8'), /language model|pipeline_tag|AutoModel/);
  await assert.rejects(exportModel({ directory, file: 'model.onnx' }), /no graph.*export FOLDER/);
  await assert.rejects(
    startPeer({ ...peerOptions, data: ['model/config.json'] }).then((peer) => peer.finished),
    /no graph/,
  );
  const another = { directory: 'another', model: 'model' };
  await assert.rejects(initRun({ ...another, train: { kind: 'lora', rank: 2 } }), /not supported/);
  await assert.rejects(initRun({ ...another, samples: 'own', learningRate: 1e-3 }), /--learning-rate/);
  await writeModel({}, 'model.safetensors');
  const damaged = readFileSync('model/model.safetensors');
  writeFileSync('model/model.safetensors', damaged.fill(0xff, damaged.length - 2));
  await assert.rejects(initRun(another), /experts.weight contains NaN/);
});

test('a folder of adapters is exported as one', bounded, async (t) => {
  enterFolder(t);
  await writeModel({ 'adapter_config.json': '{}' }, 'adapter_model.safetensors');
  await initRun({ directory, model: 'model', samples: 'own' });
  assert.deepEqual(await exported('out'), first);
  assert.ok(existsSync('out/adapter_model.safetensors') && existsSync('out/adapter_config.json'));
});

test(
  "a job outlasts its peer's restart, crash and amendment, and each change counts once",
  bounded,
  async (t) => {
    enterFolder(t);
    await writeModel();
    await initRun({ directory, model: 'model', k: 4_096 });
    let { peer, rounds, events } = await started(t);
    const job = liveJob(t, 'only');
    async function addsRound(facts) {
      const sent = () => events.filter(({ kind }) => kind === 'contributed').map(({ round }) => round);
      const before = Math.max(0, ...sent());
      await job.sends(facts);
      await until('its round is certified', () =>
        sent().some((round) => round > before && round <= rounds()),
      );
    }
    await addsRound({ samples: 7, loss: 2 });
    assert.equal((await verify({ directory })).tokens, 7);
    await peer.stop();
    ({ peer, rounds, events } = await started(t, peerOptions));
    await addsRound();
    const opened = () => events.filter(({ kind }) => kind === 'opened').length;
    process.kill(enginePid(), 'SIGKILL');
    await until('another engine has opened', () => opened() === 2);
    await addsRound();
    await amend({ directory, steps: 4, confirm: async () => true });
    await until('the amended run has opened', () => opened() === 3);
    await addsRound();
    await until('the job has the new parameters', () => Math.abs(job.values()[0] - 4) < 0.1);
    await addsRound({ last: true });
    await until('the peer rests', () => peer.status().rests?.reason === 'no-job');
    await peer.stop();
    const values = await exported('out');
    for (const [at, value] of values.entries()) assert.ok(Math.abs(value - at - 5) < 0.1, `${values}`);
    await backUp({ directory, file: 'backup.murmur' });
    await restore({ directory: 'copy', file: 'backup.murmur' });
    assert.deepEqual(await exported('restored', 'copy'), values);
  },
);

test(
  'jobs train a run with a graph one after another, and the peer rests between them',
  bounded,
  async (t) => {
    enterFolder(t);
    await initRun({ directory, width: 16, layers: 1, heads: 1, context: 8 });
    const { peer, rounds } = await started(t);
    for (const round of [1, 2, 3]) {
      await liveJob(t, `number${round}`).sends({ samples: 3, loss: 2, last: true });
      await until('the peer rests', () => rounds() === round && peer.status().rests?.reason === 'no-job');
    }
    assert.equal((await verify({ directory })).tokens, 3 * 3 * 8);
  },
);

test('what the peer cannot enforce on a job is refused', bounded, async (t) => {
  enterFolder(t);
  const privacy = { epsilon: 8, delta: 1e-6, unit: 'document' };
  const sizes = { width: 16, layers: 1, heads: 1, context: 8 };
  await initRun({ directory, ...sizes });
  writeFileSync('notes.txt', 'wren heron');
  const options = {
    '--privacy': { privacy },
    '--no-memorize': { memorize: false },
    '--exclude': { exclude: ['*.key'] },
    '--field': { field: 'body' },
    '--data': { data: ['notes.txt'] },
    '--launch': { launch: ['srun'] },
  };
  for (const [flag, option] of Object.entries(options))
    await assert.rejects(
      startPeer({ ...attached, ...option }),
      RegExp(`Cannot use ${flag} with an attached job`),
    );
  await initRun({ directory: 'private', ...sizes, askPrivacy: { asked: privacy } });
  const joined = startPeer({ ...attached, directory: 'private' }).then((peer) => peer.finished);
  await assert.rejects(joined, /it uses differential privacy/);
  assert.equal(existsSync('jobs'), false);
});
