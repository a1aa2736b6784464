/** What a run with secure aggregation promises: it survives a crash and a restore, and sends no figure of one site. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { peerOf, readSent } from '@murmuration/run';
import { rowsOf } from '../rows.ts';
import { seed } from '../seed.ts';
import { torchPython } from '../torch-python.ts';
import { initialLoss, kinds, writeInputs } from '../train/kinds.ts';
import { commandOf, createSite } from './site.ts';
import { rows } from './sites.slow.rows.ts';

async function checkPromises(t: TestContext, kind, isPrivate: boolean): Promise<void> {
  const sites = [createSite(t), createSite(t), createSite(t)];
  const [north, south, west] = sites;
  for (const { folder } of sites) await writeInputs(folder, kind);
  const list = join(north.folder, 'sites.txt');
  writeFileSync(list, sites.map(({ folder }) => peerOf(join(folder, 'peer'))).join('\n'));
  const own = `--store peer --data train --sites ${list} ${isPrivate ? `--privacy epsilon=30,unit=${kind.unit}` : ''}`;
  const founder = north.startPeer(
    `${commandOf({ ...kind.job, ...kind.quick, ...(isPrivate && kind.declared), seed })} --rounds 30 ${own}`,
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
      20,
  );

  const [path, reader, data = 'test'] = kind.exported;
  const [initial, { loss }] = [
    await initialLoss(north.folder),
    await north.run('eval --store peer --data test'),
  ];
  assert.ok(loss < 0.8 * initial, `the loss went only from ${initial} to ${loss}`);
  await north.run(`export ${path} --store peer`);
  const outside = Number(
    execFileSync(torchPython.path, [join(import.meta.dirname, 'outside.py'), reader], {
      cwd: north.folder,
      stdio: 'pipe',
    }),
  );
  const inside = (await north.run(`eval --store peer --data ${data}`)).loss;
  assert.ok(Math.abs(outside - inside) < 1e-6 + 1e-3 * inside, `eval has ${inside}, the export ${outside}`);
  const card = readFileSync(join(north.folder, path === 'out' ? 'out/README.md' : 'model.card.md'), 'utf8');
  assert.equal(card.includes('ε ≤'), isPrivate);
  assert.doesNotMatch(card, /^After round \d+, on/m);
}

for (const row of rowsOf(import.meta.url, rows)) {
  const [privacy, name] = row.split(' ');
  test(`masked ${row}`, { skip: torchPython.skip, timeout: 400_000 }, (t) =>
    checkPromises(t, kinds[name], privacy === 'private'),
  );
}
