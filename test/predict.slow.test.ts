import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { exitOf, runMurmur, startMurmur } from '../packages/cli/test/murmur-process.ts';
import { unpack } from './releases/unpack.ts';

const header = 'patient,age,systolic,ward\n';

test('predict scores new rows with a private run of 0.6.0, and spends no budget', async (t) => {
  const at = unpack(t, 'd680f812/private-table');
  writeFileSync(at('new.csv'), `${header}007,27,111,\n=1+1,old,111,medical\n`);
  const { code, stdout, stderr } = await runMurmur(
    'predict',
    '--store',
    at('peer'),
    '--data',
    at('new.csv'),
    '--best',
  );
  assert.equal(code, 0, stderr);
  assert.match(
    stdout,
    /^patient,prediction,probability_no,probability_yes,missing_inputs,problem\n007,no,0\.\d+,0\.\d+,ward,\n'=1\+1,,,,,".*row 3.*"\n$/,
  );
  assert.match(stderr, /round 9.*No prediction for 1 of 2 rows/s);
  assert.ok(!existsSync(at('privacy-ledger')));
});

test('predict ends quietly when its pipe closes, and leaves no temporary folder', async (t) => {
  const at = unpack(t, 'd680f812/private-table');
  writeFileSync(at('new.csv'), header + '1,27,111,medical\n'.repeat(100_000));
  mkdirSync(at('tmp'));
  process.env.TMPDIR = at('tmp');
  const child = startMurmur(['predict', '--store', at('peer'), '--data', at('new.csv')]);
  child.stdout.once('data', () => child.stdout.destroy());
  const { code, stderr } = await exitOf(child);
  assert.deepEqual([code, stderr], [0, '']);
  assert.deepEqual(
    readdirSync(at('tmp')).filter((name) => name.startsWith('murmuration-')),
    [],
  );
});
