import assert from 'node:assert/strict';
import { appendFileSync, writeFileSync } from 'node:fs';
import { createRandom } from '@murmuration/base';
import { amend, evaluate, exclude, join, train } from '@murmuration/run';
import { writeFiles } from '../image-files.ts';
import { virtualTest } from '../virtual-test.ts';
import { filesOf, kinds } from './kinds.ts';
import { enterFolder, peerOptions } from './local-peer.ts';

const wards = { cardiac: ['angina', 'infarct'], lung: ['asthma', 'pneumonia'] };
const schema = {
  label: 'diagnosis',
  columns: {
    glucose: { min: 70, max: 200 },
    ward: [...Object.keys(wards), 'general'],
    diagnosis: Object.values(wards).flat(),
  },
};

function rowsOf(ward, count, seed) {
  const random = createRandom(`${ward} ${seed}`);
  return Array.from({ length: count }, () => {
    const glucose = 70 + random.below(130);
    return `${glucose},${random.below(5) ? ward : 'general'},${wards[ward][Number(glucose + random.below(30) > 150)]}\n`;
  }).join('');
}

const next = (peer, holds) => new Promise((resolve) => peer.on((event) => holds(event) && resolve(event)));
const converged = (peer) => next(peer, ({ kind }) => kind === 'converged');
const paused = (peer) => next(peer, ({ kind, reason }) => kind === 'rests' && reason === 'site-absent');

virtualTest('a site with new rows waits for an absent one, until that returns or is excluded', async (t) => {
  enterFolder(t);
  writeFileSync('schema.json', JSON.stringify(schema));
  for (const [name, ward] of [
    ['a', 'lung'],
    ['b', 'cardiac'],
    ['test', 'cardiac'],
  ])
    writeFileSync(`${name}.csv`, `glucose,ward,diagnosis\n${rowsOf(ward, 600, name)}`);
  const site = (name) => ({ ...peerOptions, directory: name, data: [`${name}.csv`], serves: true });
  const accuracy = async () =>
    (await evaluate({ directory: 'a', data: ['test.csv'] }))[0].classification.accuracy;
  const { link, peer: founder } = await train({ ...site('a'), schema: 'schema.json', minPeers: 2 });
  t.after(() => founder.stop());

  for (const turn of [1, 2]) {
    const { peer: other } = await join(link, site('b'));
    await Promise.all([founder, other].map(converged));
    await other.stop();
    const before = await accuracy();
    assert.ok(before > 0.7, `${before}`);
    appendFileSync('a.csv', rowsOf('lung', 30, turn));
    assert.deepEqual((await paused(founder)).peers, [other.id]);
    for (let looks = 0; looks < 30; looks++) await next(founder, ({ kind }) => kind === 'status');
    const after = await accuracy();
    t.diagnostic(`the absent site's accuracy went from ${before} to ${after}`);
    assert.ok(after > before - 0.03, `${before}, then ${after}`);
    assert.equal(founder.status().rests?.reason, 'site-absent');
    if (turn === 2) await exclude({ directory: 'a', peer: other.id });
  }
  await converged(founder);
  await founder.stop();
});

virtualTest('an amendment to equal weights ends the wait', async (t) => {
  enterFolder(t);
  writeFileSync('schema.json', JSON.stringify(schema));
  for (const ward of Object.keys(wards))
    writeFileSync(`${ward}.csv`, `glucose,ward,diagnosis\n${rowsOf(ward, 100, 0)}`);
  const site = (name) => ({ ...peerOptions, directory: name, data: [`${name}.csv`], serves: true });
  const { link, peer: founder } = await train({
    ...site('lung'),
    schema: 'schema.json',
    minPeers: 2,
    rounds: 1_000,
    steps: 1,
  });
  t.after(() => founder.stop());
  const { peer: other } = await join(link, site('cardiac'));
  await next(founder, ({ kind }) => kind === 'certified');
  await Promise.all([paused(founder), other.pause()]);
  await other.stop();
  const resumed = next(founder, ({ kind }) => kind === 'trains-on');
  await amend({ directory: 'lung', weights: 'equal', confirm: () => true });
  await resumed;
  await next(founder, ({ kind, own }) => kind === 'certified' && own);
});

/** Whether a file of `kinds` is of the first site, which has the red images, or two of the four words. */
const isOfFirst = (path) => /red/.test(path) || Number(/^\w+\/(\d+)\.(wav|txt)$/.exec(path)?.[1]) % 4 < 2;

for (const name of ['images', 'image-encoder', 'speech'])
  virtualTest(`new data do not erase an absent site: ${name}`, async (t) => {
    enterFolder(t);
    const { job, quick, declared, writeModel } = kinds[name];
    const files = Object.entries(await filesOf(kinds[name])).map(([path, content]) => [
      `${isOfFirst(path) ? 'first' : 'second'}/${path}`,
      content,
    ]);
    const isLate = ([path]) => /^first\/train\/.*\b\d?[04]\.\w+$/.test(path);
    await Promise.all([
      writeFiles('.', Object.fromEntries(files.filter((file) => !isLate(file)))),
      writeModel?.('.'),
    ]);
    const site = (name) => ({
      ...peerOptions,
      directory: `${name}/peer`,
      data: [`${name}/train`],
      serves: true,
    });
    const loss = async () => (await evaluate({ directory: 'first/peer', data: ['second/test'] }))[0].loss;
    const { link, peer: founder } = await train({
      ...site('first'),
      ...job,
      ...quick,
      ...declared,
      minPeers: 2,
    });
    t.after(() => founder.stop());
    const { peer: other } = await join(link, site('second'));
    await Promise.all([founder, other].map(converged));
    await other.stop();
    const before = await loss();

    const reloaded = next(founder, ({ kind }) => kind === 'samples');
    await writeFiles('.', Object.fromEntries(files.filter(isLate)));
    await reloaded;
    for (let looks = 0; looks < 60; looks++) await next(founder, ({ kind }) => kind === 'status');
    const { rests, probe } = founder.status();
    assert.ok(rests?.reason === 'site-absent' || probe?.stage === 'waiting');
    const after = await loss();
    t.diagnostic(`the absent site's loss went from ${before} to ${after}`);
    assert.ok(after < before + 0.1, `${before}, then ${after}`);
    await founder.stop();
  });
