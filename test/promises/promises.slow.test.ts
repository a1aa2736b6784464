/** What every kind of run promises, with and without differential privacy: nothing is lost, misread or leaked. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { settingsOf } from '@murmuration/run';
import { bounded } from '../bounded.ts';
import { seed } from '../seed.ts';
import { sampleOf } from '../thorough.ts';
import { secret } from '../train/datasets.ts';
import { initialLoss, kinds, writeInputs } from '../train/kinds.ts';
import { createExportCheck, pythonOf } from './outside.ts';
import { assertPredicts } from './predictions.ts';
import { commandOf, createSite, dataShare, play } from './site.ts';

const assertExportHas = createExportCheck();

/** A peer trains a few more rounds before a signal stops it, so the loss may rise by this share of what it has gained. */
const drift = 0.1;

/** The run must outlast the test, in which a real peer trains flat out. More `rounds` need more noise. */
async function checkPromises(
  t: TestContext,
  name: string,
  isPrivate: boolean,
  rounds: number,
): Promise<void> {
  const kind = kinds[name];
  const { folder, startPeer, run } = createSite(t);
  const lossOf = async (store: string, data = 'test') =>
    (await run(`eval --store ${store} --data ${data} --examples 0`)).loss;
  const statusOf = (store: string) => run(`status --store ${store}`);
  const files = await writeInputs(folder, kind, dataShare);
  const command = commandOf({
    ...kind.job,
    ...kind.quick,
    ...kind.steady,
    ...(isPrivate && kind.declared),
    seed,
  });
  const privacy = isPrivate
    ? `--ask-privacy epsilon=30,delta=1e-6 --privacy epsilon=30,unit=${kind.unit}`
    : '';
  // As with a large model, the write budget allows no checkpoint but that of a stop.
  const founder = startPeer(
    `${command} --store peer --data train --rounds ${rounds} --daily-writes 1MB ${privacy}`,
  );
  await founder.train(isPrivate ? (kind.privateRounds ?? 30) : 15);
  await founder.stop();

  const stopped = await statusOf('peer');
  const [initial, { loss: saved }] = [await initialLoss(folder), await run('eval --store peer --data test')];
  assert.ok(saved < 0.8 * initial, `the loss went only from ${initial} to ${saved}`);
  async function assertAsGood(store: string) {
    const loss = await lossOf(store);
    assert.ok(
      loss <= saved + drift * (initial - saved),
      `${t.name}: ${initial} at first, ${saved} when saved, ${loss} now`,
    );
  }
  async function resume(options: string) {
    const peer = startPeer(`start ${options}`);
    await peer.train(1);
    await peer.stop();
  }

  await t.test(
    'another program gets the loss of eval from the export, whose card claims only what holds',
    async () => {
      const [path, , data] = kind.exported;
      const exporting = run(`export ${path} --store peer`);
      if (name === 'local-part' && isPrivate)
        return assert.rejects(exporting, /privacy budget has not been charged/);
      await exporting;
      await assertExportHas(kind, folder, data ? await lossOf('peer', data) : saved);
      const card = readFileSync(join(folder, path === 'out' ? 'out/README.md' : 'model.card.md'), 'utf8');
      assert.equal(card.includes('ε ≤'), isPrivate);
      if (isPrivate) assert.doesNotMatch(card, /^After round \d+, on/m);
    },
  );

  if (!isPrivate) await t.test('predict agrees with eval', () => assertPredicts(folder, kind));

  await t.test('the model survives kill -9', async () => {
    const peer = startPeer('start --store peer');
    await peer.train(2);
    await run('backup peer.murmur --store peer');
    peer.signal('SIGKILL');
    await peer.exit;
    await assertAsGood('peer');
    await resume('--store peer');
    await assertAsGood('peer');
  });

  await t.test('the model survives a reload of the data', async () => {
    const peer = startPeer('start --store peer');
    await peer.train(1);
    utimesSync(join(folder, Object.keys(files)[0]), 0, 0);
    await peer.next('data-changed');
    await peer.next('opened');
    await peer.train(1);
    await peer.stop();
    await assertAsGood('peer');
  });

  await t.test('the backup of a running peer restores the model', async () => {
    await run('restore peer.murmur --store restored');
    await resume(`--store restored --fork ${isPrivate ? '--privacy-spent 1' : ''}`);
    await assertAsGood('restored');
  });

  await t.test('a roll-back restores the model through kill -9, and refunds no privacy budget', async () => {
    const command = `amend --store peer --yes --from-round ${stopped.round}`;
    const { partOf, delta } = await settingsOf(join(folder, 'peer'));
    if (partOf || delta.localFrom) return assert.rejects(run(command), /Cannot amend this run: .*part/);
    const spent = async () => (await statusOf('peer')).status.status.privacy.spent;
    const spentBefore = isPrivate && (await spent());
    await run(command);
    const peer = startPeer('start --store peer');
    await peer.next('amended');
    peer.signal('SIGKILL');
    await peer.exit;
    assert.equal(await lossOf('peer'), saved);
    await run('backup amended.murmur --store peer');
    await resume('--store peer');
    await assertAsGood('peer');
    if (isPrivate) assert.ok((await spent()) > spentBefore);
    await run('verify --store peer');
    await run(`export amended-${kind.exported[0]} --store peer`);
    await run('restore amended.murmur --store amended');
    assert.equal(await lossOf('amended'), saved);
  });

  if (!isPrivate) return;
  await t.test('settings and contributions show nothing of the data', async () => {
    assert.ok(!JSON.stringify(await settingsOf(join(folder, 'peer'))).includes(secret));
    assert.doesNotMatch((await founder.exit).stdout, /"contributed".*"loss"/);
  });
  for (const copy of readdirSync(join(folder, 'again')))
    await t.test(`the data do not train without noise when saved again: ${copy}`, async () => {
      const peer = startPeer(
        `${commandOf({ ...kind.job, ...kind.quick })} --store ${copy} --data again/${copy}`,
      );
      await assert.rejects(peer.next('contributed'), /protected|differential privacy/);
    });
}

const realRows = ['plain local-part', 'private table'];
const simulatedRows = Object.keys(kinds)
  .flatMap((name) => [`plain ${name}`, ...(kinds[name].unit ? [`private ${name}`] : [])])
  .filter((row) => !realRows.includes(row));

for (const row of [...sampleOf(simulatedRows, 5), ...realRows]) {
  const [[privacy, name], isReal] = [row.split(' '), realRows.includes(row)];
  test(isReal ? `${row}, on real processes` : row, { ...bounded, skip: pythonOf(kinds[name]).skip }, (t) =>
    play(isReal, () => checkPromises(t, name, privacy === 'private', isReal ? 2_000 : 200)),
  );
}
