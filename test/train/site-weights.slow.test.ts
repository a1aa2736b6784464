import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { evaluate, join, train } from '@murmuration/run';
import { runMurmur } from '../../packages/cli/test/murmur-process.ts';
import { virtualTest } from '../virtual-test.ts';
import { enterFolder, peerOptions } from './local-peer.ts';

/** The ward does not predict the outcome. */
function writeSite(name: string, rows: number, deaths: number): string[] {
  const lines = Array.from(
    { length: rows },
    (_, row) =>
      `${name}${row},${row % 2 ? 'north' : 'south'},${(row / rows / 100).toFixed(7)},${row < deaths ? 'yes' : 'no'}`,
  );
  writeFileSync(`${name}.csv`, ['patient,ward,dose,died', ...lines].join('\n'));
  return [`${name}.csv`];
}

const schema = {
  label: 'died',
  columns: { ward: ['north', 'south'], dose: { center: 0, scale: 100 }, died: ['no', 'yes'] },
};
/** The dose only makes the rows differ. */
const siteOptions = { ...peerOptions, confirmScale: ['dose'] };
const withPrivacy = { privacy: { epsilon: 8, delta: 1e-5, unit: 'patient' } };
const cases = [
  ['without privacy', {}],
  ['with privacy', withPrivacy],
] as const;

for (const [name, options] of cases)
  virtualTest(
    `train predicts the pooled risk of a large site and one smaller than a batch, ${name}`,
    async (t) => {
      enterFolder(t);
      writeFileSync('schema.json', JSON.stringify(schema));
      const large = await train({
        ...siteOptions,
        ...options,
        data: writeSite('large', 900, 180),
        schema: 'schema.json',
        minPeers: 2,
        rounds: 100,
      });
      const small = await join(large.link, {
        ...siteOptions,
        ...options,
        directory: 'small',
        data: writeSite('small', 100, 100),
      });
      await Promise.all([large.peer.finished, small.peer.finished]);
      const [{ loss }] = await evaluate({ directory: 'peer', data: writeSite('test', 20, 20) });
      const risk = Math.exp(-loss);
      t.diagnostic(`the risk is ${risk}`);
      // Equal sites give 0.6, and the large one alone 0.2.
      assert.ok(Math.abs(risk - 0.28) < 0.04, `expected a risk of 0.28, got ${risk}`);
      assert.doesNotMatch((await runMurmur('status', '--store', 'small')).stdout, /--best/);
      assert.match(
        (await runMurmur('eval', '--store', 'small', '--data', 'small.csv', '--best')).stderr,
        /validation split alone.*Omit --best/,
      );
    },
  );

virtualTest('train predicts the risk of a rare outcome with privacy', async (t) => {
  enterFolder(t);
  writeFileSync(
    'schema.json',
    JSON.stringify({ ...schema, columns: { ...schema.columns, ward: undefined } }),
  );
  const { peer } = await train({
    ...siteOptions,
    ...withPrivacy,
    data: writeSite('site', 4_000, 200),
    schema: 'schema.json',
  });
  await peer.finished;
  const [{ loss }] = await evaluate({ directory: 'peer', data: writeSite('test', 20, 20) });
  const risk = Math.exp(-loss);
  t.diagnostic(`the risk is ${risk}`);
  assert.ok(Math.abs(risk - 0.05) < 0.015, `expected a risk of 0.05, got ${risk}`);
});

virtualTest('train predicts the pooled risk where a small site has most of the deaths', async (t) => {
  enterFolder(t);
  writeFileSync('schema.json', JSON.stringify(schema));
  const large = await train({
    ...siteOptions,
    data: writeSite('large', 2_800, 60),
    schema: 'schema.json',
    minPeers: 2,
  });
  const small = await join(large.link, {
    ...siteOptions,
    directory: 'small',
    data: writeSite('small', 200, 150),
  });
  await Promise.all([large.peer.finished, small.peer.finished]);
  const [{ loss }] = await evaluate({ directory: 'peer', data: writeSite('test', 20, 20) });
  assert.ok(Math.abs(Math.exp(-loss) - 0.07) < 0.007, `expected a risk of 0.07, got ${Math.exp(-loss)}`);
});
