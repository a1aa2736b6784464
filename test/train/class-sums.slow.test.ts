/** A classifier whose head comes from the sites' class sums, through the commands. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createRandom } from '@murmuration/base';
import { evaluate, openSent, planTraining, predict, readSent, saveModel, train } from '@murmuration/run';
import { runMurmur } from '../../packages/cli/test/murmur-process.ts';
import { bounded } from '../bounded.ts';
import { createSite } from '../promises/site.ts';
import { encoderFolder, tinyEncoders } from '../tiny-encoders.ts';
import { torchPython } from '../torch-python.ts';
import { virtualTest } from '../virtual-test.ts';
import { inWorld } from '../world/world.ts';
import { kinds, writeInputs } from './kinds.ts';
import { enterFolder, peerOptions } from './local-peer.ts';

const words = { x: 'good', y: 'bad', z: 'cafe' };

/** A note repeats the words of its classes. With more other words, the tiny encoder's classes overlap. */
function writeNotes(path: string, labels: readonly string[], count: number): void {
  const random = createRandom(path);
  const rows = Array.from({ length: count }, (_, row) => {
    const label = labels[row % labels.length];
    const own = label.split('|').flatMap((one) => Array(8).fill(words[one]));
    return [
      [...own, ...Array.from({ length: 3 }, () => ['the', 'is', '.'][random.uint32() % 3])].join(' '),
      label,
      path + row,
    ];
  });
  writeFileSync(path, ['text,label,visit', ...rows].join('\n'));
}

/** Three sites with one class each. */
function createSites(t: TestContext) {
  const site = createSite(t);
  const at = (name: string) => join(site.folder, name);
  for (const label of Object.keys(words)) writeNotes(at(`${label}.csv`), [label], 300);
  writeNotes(at('test.csv'), Object.keys(words), 90);
  async function recallOf(store: string): Promise<boolean[]> {
    const [{ classification }] = await evaluate({ directory: at(store), data: [at('test.csv')] });
    return classification.recall.map((recall) => recall > 0.9);
  }
  /** The different sums that a site has sent. */
  async function drawsOf(store: string): Promise<Set<string>> {
    const { lines } = readSent({ directory: at(store) });
    const names = new Set(lines.flatMap(({ kind, name }) => (kind === 'contribution' ? [name] : [])));
    const opened = await Promise.all([...names].map((name) => openSent(at(store), name)));
    return new Set(
      opened.flatMap(({ delta }) => (delta?.classCounts ? [JSON.stringify(delta.classCounts)] : [])),
    );
  }
  /** The model knows these sites' classes, and no other unless noise invented its count, as it does once in a hundred. */
  async function assertKnows(store: string, sites: readonly string[]): Promise<void> {
    const draws = (await Promise.all(sites.map(drawsOf))).flatMap((each) => [...each]);
    const recalls = await recallOf(store);
    for (const [index, label] of Object.keys(words).entries()) {
      const isInvented = !sites.includes(label) && draws.some((draw) => JSON.parse(draw)[label] > 0);
      if (!isInvented) assert.equal(recalls[index], sites.includes(label), `class ${label}`);
    }
  }
  const founding = `train ${encoderFolder(t, tinyEncoders.bert)} --label label --classes x,y,z --store x --data x.csv --no-until-end`;
  return { ...site, at, recallOf, drawsOf, assertKnows, founding };
}

async function untilHead(peer, holds: (probe) => boolean) {
  for (;;) {
    const probe = await peer.next('probe');
    if (holds(probe)) return probe;
  }
}

async function untilSettled(peer, sites: number): Promise<void> {
  await untilHead(peer, (probe) => probe.sites === sites);
  await peer.next('converged');
}

virtualTest('private sites that are never online together get one model', async (t) => {
  const { startPeer, run, at, drawsOf, assertKnows, founding } = createSites(t);
  const privacy = '--privacy epsilon=8,unit=row';
  const founder = startPeer(`${founding} ${privacy}`);
  await untilSettled(founder, 1);
  const { link } = await run('link --store x');
  for (const [index, store] of ['y', 'z'].entries()) {
    const guest = startPeer(`join ${link} --store ${store} --data ${store}.csv ${privacy}`);
    await untilSettled(guest, 2 + index);
    await guest.stop();
  }
  await assertKnows('z', ['x', 'y', 'z']);
  const spentBy = async (store: string) => (await run(`status --store ${store}`)).status.status.privacy.spent;
  const [spent, draws] = [await spentBy('z'), await drawsOf('z')];
  assert.ok(spent > 7.9 && spent <= 8, `${spent}`);
  assert.match([...draws].join(), /"z":2[4-9]\d/);

  // A roll-back loses the last site's sums. It sends the same noise again, from a backup and at no cost.
  await run('backup z.murmur --store z');
  rmSync(at('z'), { recursive: true });
  await run('restore z.murmur --store z');
  founder.signal('SIGKILL');
  await founder.exit;
  await run('amend --store x --yes --from-round 0');
  const amended = startPeer('start --store x --no-until-end');
  await untilSettled(amended, 1);
  const restored = startPeer('start --store z --no-until-end');
  await untilSettled(restored, 2);
  await assertKnows('z', ['x', 'z']);
  assert.deepEqual([await spentBy('z'), await drawsOf('z')], [spent, draws]);

  // Changed data have no budget left, so the old sums stay.
  writeNotes(at('z.csv'), ['z'], 310);
  assert.equal((await untilHead(restored, ({ obstacle }) => obstacle)).obstacle, 'budget-spent');
  await restored.stop();

  process.env.MURMUR_PRIVACY_LEDGER = at('ledger');
  const { code, stderr } = await runMurmur('leave', '--store', at('z'), '--withdraw', '--yes', '--now');
  assert.equal(code, 0, stderr);
  await untilSettled(amended, 1);
  await assertKnows('x', ['x']);

  // A backup from before the withdrawal learns of it from the ledger.
  rmSync(at('z'), { recursive: true });
  await run('restore z.murmur --store z');
  const returned = startPeer('start --store z');
  assert.equal((await returned.exit).code, 0);
  assert.partialDeepStrictEqual((await run('status --store z')).status.status.probe, {
    sites: 1,
    hasOwnSums: false,
  });
  await run('verify --store x');
});

virtualTest('fine-tuning needs every site, so a latecomer makes the model forget nobody', async (t) => {
  const { startPeer, run, recallOf, drawsOf, founding } = createSites(t);
  const founder = startPeer(`${founding} --min-peers 2`);
  await founder.next('opened');
  const { link } = await run('link --store x');
  const second = startPeer(`join ${link} --store y --data y.csv --no-until-end`);
  await untilHead(second, ({ stage }) => stage === 'tuning');
  second.signal('SIGKILL');
  await second.exit;
  const returned = startPeer('start --store y --no-until-end');
  await untilHead(returned, ({ stage }) => stage === 'done');
  await returned.stop();
  assert.equal((await drawsOf('y')).size, 1);

  const third = startPeer(`join ${link} --store z --data z.csv --no-until-end`);
  await untilSettled(third, 3);
  await third.stop();
  const { stage, isTuned } = (await run('status --store z')).status.status.probe;
  assert.deepEqual([stage, isTuned, await recallOf('z')], ['waiting', false, [true, true, true]]);

  const [, last] = ['y', 'z'].map((store) => startPeer(`start --store ${store} --no-until-end`));
  await untilHead(last, (probe) => probe.stage === 'done');
  await last.next('converged');
  assert.deepEqual(await recallOf('z'), [true, true, true]);
  await run('verify --store z');
});

/** Returns the newest event `probe`. */
async function trainAlone(request) {
  const [converged, probes] = [new AbortController(), []];
  function onEvent(event) {
    if (event.kind === 'probe') probes.push(event);
    if (event.kind === 'converged' && probes.at(-1).stage === 'done') converged.abort();
  }
  await (await train({ ...peerOptions, ...request, signal: converged.signal, onEvent })).peer.finished;
  return probes.at(-1);
}

const pipelines = `
import json, sys, transformers
for folder, texts in json.load(sys.stdin):
    found = transformers.pipeline('text-classification', folder, top_k=None)(texts)
    print(json.dumps([{each['label']: each['score'] for each in scores} for scores in found]))`;

test("each family's export gives the probabilities of predict in transformers", {
  ...bounded,
  skip: torchPython.skip,
}, async (t) => {
  enterFolder(t);
  const texts = ['good the bad', 'cafe is . good good the is the is bad bad cafe', 'bad'];
  writeFileSync('new.csv', ['text', ...texts].join('\n'));
  const predicted = [];
  for (const [family, encoder] of Object.entries(tinyEncoders)) {
    writeNotes('notes.csv', family === 'bert' ? ['x', 'y', 'x|z', 'y|z', 'x|y'] : ['x', 'y', 'z'], 200);
    const model = encoderFolder(t, encoder);
    await inWorld(async () => {
      await trainAlone({ directory: family, model, data: ['notes.csv'], label: 'label', field: 'text' });
      await saveModel({ directory: family, path: `${family}-out`, kind: 'transformers' });
      const rows = [];
      await predict({ directory: family, data: ['new.csv'] }, (some) => rows.push(...some));
      predicted.push(rows);
    });
  }
  assert.match(readFileSync('bert-out/config.json', 'utf8'), /multi_label/);
  const input = JSON.stringify(Object.keys(tinyEncoders).map((family) => [`${family}-out`, texts]));
  const lines = execFileSync(torchPython.path, ['-c', pipelines], { input, encoding: 'utf8', stdio: 'pipe' });
  for (const [family, line] of lines.trim().split('\n').entries())
    for (const [row, scores] of JSON.parse(line).entries())
      for (const label of ['x', 'y', 'z'])
        assert.ok(
          Math.abs(scores[label] - predicted[family][row][`probability_${label}`]) < 1e-3,
          `${family}: ${line}`,
        );
});

test('several labels are learned from class sums alone', bounded, async (t) => {
  enterFolder(t);
  writeNotes('notes.csv', ['x', 'y', 'z', 'x|z', 'y|z', 'x|y'], 900);
  const model = encoderFolder(t, tinyEncoders.bert);
  await trainAlone({ model, data: ['notes.csv'], label: 'label', field: 'text' });
  const [{ multiLabel }] = await evaluate({ directory: 'peer', data: ['notes.csv'], round: 2 });
  assert.ok(multiLabel.microF1 > 0.9, `${multiLabel.microF1}`);
});

virtualTest(
  "an image model's head is fine-tuned on its frozen features, and kept if that is better",
  async (t) => {
    await writeInputs(enterFolder(t), kinds['image-encoder']);
    const { isTuned } = await trainAlone({ model: 'model', data: ['train'], learningRate: 0.01 });
    const [head, last] = await Promise.all(
      [2, undefined].map(
        async (round) => (await evaluate({ directory: 'peer', data: ['train'], round }))[0].classification,
      ),
    );
    assert.ok(head.accuracy > 0.9, `${head.accuracy}`);
    assert.ok(
      isTuned ? last.brier < head.brier : last.brier === head.brier,
      `${isTuned}: ${head.brier}, then ${last.brier}`,
    );
  },
);

virtualTest('fine-tuning that diverges is discarded', async (t) => {
  enterFolder(t);
  writeNotes('notes.csv', ['x', 'y', 'z'], 300);
  const model = encoderFolder(t, tinyEncoders.bert);
  const { isTuned } = await trainAlone({
    model,
    data: ['notes.csv'],
    label: 'label',
    field: 'text',
    learningRate: 30,
  });
  const [head, last] = await Promise.all(
    [2, undefined].map((round) => evaluate({ directory: 'peer', data: ['notes.csv'], round })),
  );
  assert.deepEqual([isTuned, last[0].loss], [false, head[0].loss]);
});

test('options that ask for gradient training get it, and the plan of class sums states their time', async (t) => {
  enterFolder(t);
  writeNotes('notes.csv', ['x', 'y'], 200);
  const request = {
    ...peerOptions,
    model: encoderFolder(t, tinyEncoders.bert),
    data: ['notes.csv'],
    label: 'label',
    field: 'text',
  };
  const { run, probeEstimate } = await planTraining(request);
  assert.deepEqual([run.probe.classes, probeEstimate.records], [2, 200]);
  assert.ok(probeEstimate.sumsSeconds > 0 && probeEstimate.tuningSecondsMax > 0);
  for (const option of [
    { train: { kind: 'lora', rank: 8 } },
    { rounds: 50 },
    { strangers: true },
    { classWeights: 'balanced' },
  ])
    assert.equal((await planTraining({ ...request, ...option })).run.probe, undefined);
});

/** The frozen encoder separates these classes poorly. */
function writeFaintNotes(path, seed, length) {
  const random = createRandom(seed);
  const rows = Array.from({ length }, (_, row) => {
    const label = 'xyz'[row % 3];
    const noise = Array.from({ length: 8 }, () => ['the', 'is', '.'][random.below(3)]);
    return `${noise.toSpliced(random.below(8), 0, words[label]).join(' ')},${label}`;
  });
  writeFileSync(path, ['text,label', ...rows].join('\n'));
}

virtualTest('new rows wait for an absent site, so that the fine-tuning stays', async (t) => {
  const { startPeer, run, at, drawsOf } = createSites(t);
  for (const site of ['x', 'y']) writeFaintNotes(at(`${site}.csv`), site, 300);
  const model = encoderFolder(t, tinyEncoders.bert);
  const founder = startPeer(
    `train ${model} --label label --field text --store x --data x.csv --no-until-end --min-peers 2`,
  );
  await founder.next('opened');
  const { link } = await run('link --store x');
  const second = startPeer(`join ${link} --store y --data y.csv --no-until-end`);
  assert.ok((await untilHead(founder, ({ stage }) => stage === 'done')).isTuned);
  await second.next('converged');
  await second.stop();

  writeFaintNotes(at('x.csv'), 'x', 320);
  const held = await untilHead(founder, ({ obstacle, isTuned }) => obstacle || !isTuned);
  assert.partialDeepStrictEqual(held, { obstacle: 'site-absent', isTuned: true });
  await founder.next('converged');
  assert.equal((await drawsOf('x')).size, 1);

  startPeer('start --store y --no-until-end');
  await untilHead(founder, ({ stage }) => stage === 'tuning');
  assert.ok((await untilHead(founder, ({ stage }) => stage === 'done')).isTuned);
  assert.equal((await drawsOf('x')).size, 2);
});

virtualTest('a private latecomer is refused, so that the fine-tuning stays', async (t) => {
  const { startPeer, run, at, drawsOf } = createSites(t);
  writeFaintNotes(at('x.csv'), 'faint', 600);
  const model = encoderFolder(t, tinyEncoders.bert);
  const founder = startPeer(
    `train ${model} --label label --field text --store x --data x.csv --no-until-end`,
  );
  assert.ok((await untilHead(founder, ({ stage }) => stage === 'done')).isTuned);
  await founder.next('converged');
  const { link } = await run('link --store x');
  const { code, stderr } = await startPeer(`join ${link} --store y --data y.csv --privacy epsilon=8`).exit;
  assert.deepEqual([code, /would\s+discard/.test(stderr), (await drawsOf('y')).size], [1, true, 0]);
  assert.partialDeepStrictEqual((await run('status --store x')).status.status.probe, {
    sites: 1,
    isTuned: true,
  });
});
