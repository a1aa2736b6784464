/** What a table's run adopts, or refuses until its owner answers: through the commands, in the simulated world. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { createRandom } from '@murmuration/base';
import { join, planJoin, planTraining, train } from '@murmuration/run';
import { runMurmur } from '../../packages/cli/test/murmur-process.ts';
import { virtualTest } from '../virtual-test.ts';
import { enterFolder, peerOptions } from './local-peer.ts';

const here = '--listen /ip4/127.0.0.1/tcp/0 --no-mdns --on-battery --threads 1 --no-page';
const privacy = { epsilon: 8, delta: 1e-6, unit: 'document' };
const columns = '[columns]\nglucose = { min = 70, max = 200 }\noutcome = ["survived", "died"]\n';

async function type(line, code = 0) {
  const exit = await runMurmur(...line.split(' '));
  assert.equal(exit.code, code, exit.stderr);
  return { ...exit, text: `${exit.stdout}${exit.stderr}`.replace(/\s+/g, ' ') };
}

function writeCohort(name, { visits = 1, divisor = 1, classes = ['survived', 'died'] } = {}) {
  const random = createRandom(name);
  const rows = Array.from({ length: 400 }, (_, row) => {
    const glucose = 70 + random.below(130);
    return `${name}-${Math.floor(row / visits)},${glucose / divisor},${classes[Number(glucose > 160)]}`;
  });
  writeFileSync(`${name}.csv`, ['patient_id,glucose,outcome', ...rows].join('\n'));
  return rows;
}

virtualTest("a joiner adopts the founder's guarantee, whose unit is the schema's patient", async (t) => {
  enterFolder(t);
  for (const name of ['a', 'b', 'c', 'd']) writeCohort(name, { visits: 4 });
  writeFileSync('schema.toml', `label = "outcome"\npatient = "patient_id"\n${columns}`);
  const site = (name, options = {}) => ({
    ...peerOptions,
    directory: name,
    data: [`${name}.csv`],
    serves: false,
    ...options,
  });
  const founding = site('a', { schema: 'schema.toml', privacy, rounds: 2, minPeers: 3 });
  const { link, peer } = await train(founding);
  const required = { ...privacy, unit: 'patient_id' };
  assert.deepEqual((await planJoin(link, site('b'))).privacy, required);
  for (const refused of [null, { ...required, epsilon: 9 }])
    await assert.rejects((await join(link, site('d', { privacy: refused }))).peer.finished, {
      code: 'privacy-asked',
    });

  const peers = [peer, (await join(link, site('b'))).peer];
  peers.push((await join(link, site('c', { privacy: { ...privacy, epsilon: 4 } }))).peer);
  await Promise.all(peers.map(({ finished }) => finished));
  assert.match((await type('log --store a')).text, /ε 4/);
  for (const [name, epsilon] of [
    ['a', 8],
    ['b', 8],
    ['c', 4],
  ]) {
    const { guarantee, spent } = JSON.parse((await type(`status --store ${name} --json`)).stdout).status
      .status.privacy;
    assert.deepEqual(guarantee, { ...required, epsilon });
    assert.ok(spent > 0 && spent <= epsilon);
  }
  await (await train(founding)).peer.finished;
  const plain = await type(`train --data b.csv --schema schema.toml --store plain ${here}`, 1);
  assert.match(plain.text, /b\.csv is protected by differential privacy/);

  const byRow = await planTraining({ ...founding, directory: 'rows', privacy: { ...privacy, unit: 'row' } });
  assert.deepEqual(byRow.run.privacy, { asked: { epsilon: 8, delta: 1e-6 } });
  const mixed = await planTraining({ ...founding, directory: 'mixed', askPrivacy: { asked: null } });
  assert.deepEqual(mixed.run.privacy, { asked: null });
});

virtualTest(
  'an undeclared patient with several rows needs a named unit, also to continue a budget',
  async (t) => {
    enterFolder(t);
    writeFileSync('schema.toml', `label = "outcome"\n${columns}`);
    const founding = `train --data a.csv --schema schema.toml --rounds 2 ${here} --privacy epsilon=`;
    writeCohort('a');
    await type(`${founding}1 --store single`);
    writeCohort('a', { visits: 20 });
    assert.match((await type(`${founding}8 --store a`, 1)).text, /add unit=patient_id to --privacy/);
    assert.match(
      (await type(`${founding}8,unit=row --store a`)).text,
      /round 2 certified|rounds 1.2 certified/,
    );
  },
);

virtualTest('a column in another unit is refused until it is confirmed, before any prediction', async (t) => {
  enterFolder(t);
  writeCohort('a');
  const rows = writeCohort('mmol', { divisor: 18 });
  const refusal = /"glucose" may be in another unit.*--confirm-scale/;
  const founding = `train --data mmol.csv --schema a.csv --label outcome --rounds 2 --store b ${here}`;
  assert.match((await type(founding, 1)).text, refusal);
  await type(`${founding} --confirm-scale Glucose`);
  await type(`start --store b ${here}`);

  await type(`train --data a.csv --label outcome --rounds 2 --store a ${here}`);
  const refused = await type('predict --store a --data mmol.csv', 1);
  assert.deepEqual([refused.stdout, refusal.test(refused.text)], ['', true]);
  const { stdout } = await type('predict --store a --data mmol.csv --confirm-scale glucose');
  assert.equal(stdout.trim().split('\n').length, rows.length + 1);
});

virtualTest('a risk is that of the event, which is named, or asked for', async (t) => {
  enterFolder(t);
  writeCohort('a');
  const died = writeCohort('test').filter((row) => row.endsWith('died')).length;
  await type(`train --data a.csv --label outcome --rounds 2 --store a ${here}`);
  const [, risk] = /observed risk (\S+) \([^)]*\) positive class: died/.exec(
    (await type('eval --store a --data test.csv')).text,
  );
  assert.equal(Number(risk), died / 400);

  writeCohort('b', { classes: ['remission', 'relapse'] });
  const founding = 'train --data b.csv --label outcome --store b --dry-run';
  assert.match((await type(founding, 2)).text, /which of "relapse", "remission" is the event/);
  await type(`${founding} --classes remission,relapse`);
});
