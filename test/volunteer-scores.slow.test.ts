import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import {
  digestOfCid,
  exampleRun,
  nameBlob,
  type PeerId,
  publicKeyOf,
  runDefaults,
  runDigest,
} from '@murmuration/base';
import { decodeDelta, deltaLimits, denseOf, encodeDelta } from '@murmuration/delta';
import { parseGuarantee } from '@murmuration/privacy';
import type { PooledDelta } from '@murmuration/session';
import { executionOf, french, startEngineHere } from '../packages/engine/test/setting.ts';
import { VolunteerScores } from '../packages/peer/src/pool/volunteer-scores.ts';
import { block, createSetting, genesis, peer, type Setting } from './run-setting.ts';
import { temporaryFolder } from './temporary-folder.ts';

const { k, bits, feedback, ahead, inner } = runDefaults;
const settingWith = ({ width = 32, anonymousShare = 0.2, ...changes } = {}) =>
  createSetting({
    model: { vocabulary: 260, context: 32, width, layers: 1, heads: 1 },
    run: {
      protocol: 7,
      rounds: 96,
      batch: 4,
      pools: { roundMs: 1_000, anonymousShare },
      round: { ...exampleRun.round, steps: 4 },
      inner: {
        ...exampleRun.inner,
        learningRate: 0.005,
        warmupRounds: 4,
        optimizer: { ...inner.optimizer, beta1: 0.5 },
      },
      delta: { ...exampleRun.delta, k, bits, feedback, ahead, blobBytesMax: 2 ** 20 },
      ...changes,
    },
  });
const kinds = ['host', 'honest', 'one step', 'other script', 'private', 'flips signs'] as const;

async function start(t: TestContext, setting: Setting, kind: (typeof kinds)[number]) {
  const folder = temporaryFolder(t);
  const latin = readFileSync(french, 'utf8');
  const text =
    kind === 'other script'
      ? latin.replace(/[a-z]/g, (letter) => String.fromCharCode(letter.charCodeAt(0) + 975))
      : latin;
  const length = Math.floor(text.length / 200);
  for (let i = 0; i < 200; i++)
    writeFileSync(join(folder, `${i}.txt`), text.slice(i * length, (i + 1) * length));
  const privacy = {
    guarantee: parseGuarantee('epsilon=8,delta=1e-4'),
    ledger: join(temporaryFolder(t), 'ledger'),
  };
  const author = peer(kinds.indexOf(kind) + 1);
  const engine = await startEngineHere(t, setting, {
    self: author,
    data: [folder],
    ...(kind === 'private' && { privacy }),
  });
  await engine.open(genesis);
  return {
    kind,
    author,
    engine,
    steps: kind === 'one step' || kind === 'private' ? 1 : setting.run.round.steps,
  };
}

function flipped({ run, runId }: Setting, delta: PooledDelta): PooledDelta {
  const values = denseOf(decodeDelta(delta.bytes, deltaLimits(run)).delta).map((value) => -value);
  const header = {
    runDigest: runDigest(runId),
    base: digestOfCid(delta.base),
    author: publicKeyOf(delta.author),
  };
  const bytes = encodeDelta(values, header, { k, bits });
  return { ...delta, bytes, blob: nameBlob(bytes).cid };
}

async function evictedOf(
  t: TestContext,
  setting: Setting,
  pooled: readonly (typeof kinds)[number][],
  isInvited = false,
) {
  const { run } = setting;
  const host = await start(t, setting, 'host');
  const volunteers = await Array.fromAsync(pooled, (kind) => start(t, setting, kind));
  const evicted = new Set<PeerId>();
  const scores = new VolunteerScores({ engine: host.engine, evict: (author) => evicted.add(author) });
  for (let round = 0, base = genesis; round < run.rounds; round++) {
    const from = { base, baseHeight: round };
    const present = volunteers.filter(({ author }) => !evicted.has(author));
    for (const { engine, steps } of [host, ...present]) await engine.train({ steps, round });
    const pool = await Array.fromAsync(present, async ({ kind, author, engine }) => {
      const delta = { ...(await engine.encode(from)), author, isInvited };
      await engine.handOver(delta.blob);
      return kind === 'flips signs' ? flipped(setting, delta) : delta;
    });
    const delta = await host.engine.encode({ ...from, pool });
    const { execution, blobs } = executionOf(base, round + 1, [{ author: host.author, delta }]);
    base = block(`${round + 1}`);
    for (const { engine } of [host, ...present]) {
      await engine.apply(base, execution, blobs, []);
      await engine.settle(base);
    }
    await scores.onMerged(pool, round + 1);
  }
  return volunteers.filter(({ author }) => evicted.has(author)).map(({ kind }) => kind);
}

for (const isInvited of [false, true])
  test(`VolunteerScores evicts only the ${isInvited ? 'invited' : 'anonymous'} volunteer that flips signs`, async (t) => {
    assert.deepEqual(await evictedOf(t, settingWith(), kinds.slice(1), isInvited), ['flips signs']);
  });

for (const width of [32, 128, 256])
  test(`VolunteerScores tells another script from flipped signs at width ${width}`, async (t) => {
    const changes = {
      width,
      anonymousShare: 0.5,
      batch: 8,
      round: { ...exampleRun.round, steps: 2 },
      inner: { ...settingWith().run.inner, learningRate: 0.002, warmupRounds: 10 },
    };
    assert.deepEqual(await evictedOf(t, settingWith({ ...changes, rounds: 48 }), ['other script']), []);
    assert.deepEqual(await evictedOf(t, settingWith({ ...changes, rounds: 8 }), ['flips signs']), [
      'flips signs',
    ]);
  });
