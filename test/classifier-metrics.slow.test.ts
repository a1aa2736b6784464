/** Where the metrics of a classifier show, and where they must not. */
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { createPage } from '@murmuration/page';
import { createPeer, keptReports, metricCurve, type PeerEvent } from '@murmuration/peer';
import { evaluate, exportModel, found } from '@murmuration/run';
import { openStore } from '@murmuration/store';
import { classifier, writeSamples } from './tiny-classifier.ts';

type Final = Extract<PeerEvent, { kind: 'final-metrics' }>;

describe('a classifier that has trained for two rounds', { timeout: 240_000 }, () => {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-metrics-'));
  const directory = join(folder, 'peer');
  const [own, other] = [writeSamples(join(folder, 'own'), 400), writeSamples(join(folder, 'other'), 100)];
  const finals: Final[] = [];
  after(() => rmSync(folder, { recursive: true, force: true }));

  before(async () => {
    const data = { kind: 'arrays' as const, classes: ['red', 'green', '<b>|blue'] };
    await found({ directory, name: 'ours', model: { graph: classifier(), data }, steps: 2, rounds: 2 });
    const listen = ['/ip4/127.0.0.1/tcp/0'];
    const peer = await createPeer({
      config: { directory, data: [own], evaluate: [other], listen, mdns: false, threads: 1 },
    });
    await new Promise<void>((resolve) =>
      peer.on((event) => {
        if (event.kind === 'final-metrics' && finals.push(event) === 2) resolve();
      }),
    );
    await peer.stop();
  });

  async function exportedCard(): Promise<string> {
    const { card = '' } = await exportModel({ directory, file: join(folder, 'model.onnx') });
    return readFileSync(card, 'utf8');
  }

  /** The first update of a dashboard, and its `/metrics`. */
  async function served(isPublic: boolean): Promise<readonly string[]> {
    const page = await createPage({ directory, port: 0, isPublic });
    try {
      const { origin, hash } = new URL(page.address);
      const headers = { authorization: `Bearer ${hash.slice(1)}` };
      let update = '';
      const { body } = await fetch(`${origin}/updates`, { headers });
      for await (const part of body as unknown as AsyncIterable<Uint8Array>) {
        update += Buffer.from(part).toString();
        if (update.includes('\n\n')) break;
      }
      return [update, await (await fetch(`${origin}/metrics`, { headers })).text()];
    } finally {
      await page.close();
    }
  }

  test('ends with the metrics that evaluate finds, and keeps them as a curve', async () => {
    const results = await evaluate({ directory, data: [own, other] });
    assert.deepEqual(
      finals.map(({ set, round, samples, classification }) => [set, round, samples, classification]),
      [
        [undefined, 2, 40, results[0]?.classification],
        ['other', 2, 100, results[1]?.classification],
      ],
    );
    const store = openStore({ directory, readOnly: true });
    const curve = metricCurve(store, { name: 'auc', set: other });
    store.close();
    assert.deepEqual(curve.at(-1), { round: 2, value: results[1]?.classification?.auc });
  });

  test("has them on its owner's dashboard, and not on a public one", async () => {
    const auc = String(finals[1]?.classification?.auc);
    const [update = '', metrics = ''] = await served(false);
    assert.ok(update.includes(`"auc":${auc}`) && update.includes('"confusion":[['));
    assert.ok(metrics.includes(`metric="auc",set="other"} ${auc}\n`), metrics);
    const shown = (await served(true)).join();
    assert.match(shown, /"round":2/);
    assert.doesNotMatch(shown, /"auc"|confusion|accuracy/);
  });

  test('has them in its card, with the names of the classes as text', async () => {
    const card = await exportedCard();
    assert.match(card, /^After round 2, on 40 samples of the exporting peer's validation split:$/m);
    assert.match(card, /^After round 2, on 100 samples of the exporting peer's evaluation set other:$/m);
    assert.ok(
      card.includes(`| \\<b\\>\\|blue | ${finals[1]?.classification?.confusion?.[2]?.join(' | ')} |`),
      card,
    );
    assert.match(card, /^\| accuracy \| [\d.]+ \| [\d.]+ to [\d.]+ \|/m);
    assert.doesNotMatch(card, /bits per byte/);
  });

  test('has those of the exported round in its card, though the peer evaluated only an earlier one', async () => {
    const expected = await exportedCard();
    const store = openStore({ directory });
    for (const [key, set] of [['held-out-reports'], [`set-reports:${other}`, other]] as const) {
      const earlier = keptReports(store, set).filter(({ round }) => round < 2);
      assert.notEqual(earlier.length, 0);
      store.putSetting(key, new TextEncoder().encode(JSON.stringify(earlier)));
    }
    store.close();
    assert.equal(await exportedCard(), expected);
  });

  test('has none in its card once its data are protected', async () => {
    const store = openStore({ directory });
    const privacy = { epsilon: 8, delta: 1e-6, unit: 'row' };
    store.putSetting('peer-config', new TextEncoder().encode(JSON.stringify({ privacy, evaluate: [other] })));
    store.close();
    assert.doesNotMatch(await exportedCard(), /Metrics|accuracy|validation/);
  });
});
