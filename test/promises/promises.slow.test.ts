/** What every kind of run promises, with and without differential privacy: nothing is lost, misread or leaked. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { settingsOf } from '@murmuration/run';
import { bounded } from '../bounded.ts';
import { rowsOf } from '../rows.ts';
import { seed } from '../seed.ts';
import { torchPython } from '../torch-python.ts';
import { secret } from '../train/datasets.ts';
import { initialLoss, kinds, writeInputs } from '../train/kinds.ts';
import { rows, typedRows } from './promises.slow.rows.ts';
import { byCommands, byLibrary, commandOf, createSite } from './site.ts';

/** A peer trains a few more rounds before a signal stops it, so the loss may rise by this share of what it has gained. */
const drift = 0.1;

async function checkPromises(t: TestContext, name: string, isPrivate: boolean): Promise<void> {
  const kind = kinds[name];
  const site = createSite(t);
  const { folder, startPeer, run } = site;
  const { lossOf, statusOf } = typedRows.includes(t.name) ? byCommands(site) : byLibrary(site);
  const files = await writeInputs(folder, kind);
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
    `${command} --store peer --data train --rounds 2000 --daily-writes 1MB ${privacy}`,
  );
  await founder.train((isPrivate && kind.privateRounds) || 40);
  await founder.stop();

  const stopped = await statusOf('peer');
  const [initial, saved] = [await initialLoss(folder), await lossOf('peer')];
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
      const [path, reader, data] = kind.exported;
      const exporting = run(`export ${path} --store peer`);
      if (name === 'local-part' && isPrivate)
        return assert.rejects(exporting, /privacy budget has not been charged/);
      await exporting;
      const program = [join(import.meta.dirname, 'outside.py'), reader];
      const outside = Number(execFileSync(torchPython.path, program, { cwd: folder, stdio: 'pipe' }));
      const own = data ? await lossOf('peer', data) : saved;
      assert.ok(Math.abs(outside - own) < 1e-6 + 1e-3 * own, `eval has ${own}, the export ${outside}`);
      const card = readFileSync(join(folder, path === 'out' ? 'out/README.md' : 'model.card.md'), 'utf8');
      assert.equal(card.includes('ε ≤'), isPrivate);
      if (isPrivate) assert.doesNotMatch(card, /^After round \d+, on/m);
    },
  );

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
    await resume(`--store restored ${isPrivate ? '--privacy-spent 1' : ''}`);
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

for (const row of rowsOf(import.meta.url, rows)) {
  const [privacy, name] = row.split(' ');
  test(row, { skip: torchPython.skip, timeout: bounded.timeout }, (t) =>
    checkPromises(t, name, privacy === 'private'),
  );
}
