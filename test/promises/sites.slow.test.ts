/** What a run with secure aggregation promises: it survives a crash and a restore, and sends no figure of one site. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { peerOf, readSent } from '@murmuration/run';
import { bounded } from '../bounded.ts';
import { seed } from '../seed.ts';
import { initialLoss, kinds, writeInputs } from '../train/kinds.ts';
import { createExportCheck, pythonOf } from './outside.ts';
import { commandOf, createSite, dataShare, play } from './site.ts';

const assertExportHas = createExportCheck();
const rounds = 15;

async function checkPromises(t: TestContext, kind, isPrivate: boolean): Promise<void> {
  const sites = [createSite(t), createSite(t), createSite(t)];
  const [north, south, west] = sites;
  for (const { folder } of sites) await writeInputs(folder, kind, dataShare);
  const list = join(north.folder, 'sites.txt');
  writeFileSync(list, sites.map(({ folder }) => peerOf(join(folder, 'peer'))).join('\n'));
  const own = `--store peer --data train --sites ${list} ${isPrivate ? `--privacy epsilon=30,unit=${kind.unit}` : ''}`;
  const founder = north.startPeer(
    `${commandOf({ ...kind.job, ...kind.quick, ...(isPrivate && kind.declared), seed })} --rounds ${rounds} ${own}`,
  );
  const { link } = await founder.next('link');
  const [killed, lost] = [south, west].map(({ startPeer }) => startPeer(`join ${link} ${own}`));

  await killed.train(3);
  killed.signal('SIGKILL');
  await west.run('backup peer.murmur --store peer');
  const restarted = south.startPeer('start --store peer');
  await restarted.train(3);
  lost.signal('SIGKILL');
  await west.run('restore peer.murmur --store restored');
  const restored = west.startPeer(`start --store restored ${isPrivate ? '--privacy-spent 1' : ''}`);
  const exits = await Promise.all([founder, restarted, restored].map(({ exit }) => exit));
  for (const { code, stderr } of exits) assert.equal(code, 0, stderr);

  await assert.rejects(
    north.run('amend --store peer --yes'),
    /Cannot amend this run: it uses secure aggregation/,
  );
  const { stateRoot } = await north.run('verify --store peer');
  assert.equal((await south.run('status --store peer')).stateRoot, stateRoot);
  assert.equal((await west.run('status --store restored')).stateRoot, stateRoot);
  const lossesOf = ({ stdout }) =>
    stdout
      .match(/^.*"contributed".*$/gm)
      .slice(0, 2)
      .map((line) => JSON.parse(line).loss);
  for (const { exit } of [killed, lost]) assert.deepEqual(lossesOf(await exit), lossesOf(exits[0]));
  assert.equal(lossesOf(exits[0]).some(Boolean), !isPrivate);
  assert.ok(
    readSent({ directory: join(south.folder, 'peer') }).lines.filter(({ kind }) => kind === 'masked').length >
      (2 * rounds) / 3,
  );

  const [path, , data] = kind.exported;
  const [initial, { loss }] = [
    await initialLoss(north.folder),
    await north.run('eval --store peer --data test'),
  ];
  assert.ok(loss < 0.8 * initial, `the loss went only from ${initial} to ${loss}`);
  await north.run(`export ${path} --store peer`);
  const inside = data ? await north.run(`eval --store peer --data ${data}`) : { loss };
  await assertExportHas(kind, north.folder, inside.loss);
  const card = readFileSync(join(north.folder, path === 'out' ? 'out/README.md' : 'model.card.md'), 'utf8');
  assert.equal(card.includes('ε ≤'), isPrivate);
  assert.doesNotMatch(card, /^After round \d+, on/m);
}

for (const name of ['images', 'fine-tune', 'table'])
  for (const privacy of ['plain', 'private']) {
    const [kind, isReal] = [kinds[name], name === 'table' && privacy === 'private'];
    test(
      `masked ${privacy} ${name}${isReal ? ', on real processes' : ''}`,
      { ...bounded, skip: pythonOf(kind).skip },
      (t) => play(isReal, () => checkPromises(t, kind, privacy === 'private')),
    );
  }
