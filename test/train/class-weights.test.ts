import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { createRandom, type SettingsOf } from '@murmuration/base';
import { classesOf, prepareTraining, tableNetwork } from '@murmuration/graph';
import { textModel } from '@murmuration/peer';
import { parseClassWeights } from '../../packages/cli/src/commands/setting-parsers.ts';
import { withNamedWeights } from '../../packages/run/src/create/class-weights.ts';
import { balancedWeights } from '../../packages/run/src/train/recipes/balanced-weights.ts';
import { bytesOf, npyFile } from '../npy-files.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const data: SettingsOf<'table'> = {
  kind: 'table',
  columns: [{ name: 'age', type: 'number', center: 0, scale: 1 }],
  label: { name: 'outcome', classes: ['healthy', 'sick'] },
};
const request = { loss: { kind: 'cross-entropy' }, trains: { kind: 'all' } } as const;
const table = {
  graph: prepareTraining(tableNetwork(data, 'plain', createRandom('weights')), request).model,
  data,
};

const weightsOf = async (text: string, model: Parameters<typeof withNamedWeights>[0] = table) =>
  classesOf((await withNamedWeights(model, parseClassWeights(text))).graph)?.weights;

test('--class-weights takes classes by name, or by index in a run without names', async () => {
  assert.deepEqual(await weightsOf('sick=9'), [1, 9]);
  assert.deepEqual(await weightsOf(' SICK = 2.5, healthy=0.5'), [0.5, 2.5]);
  assert.deepEqual(await weightsOf('0=3', { ...table, data: { kind: 'arrays' } }), [3, 1]);
  assert.deepEqual(parseClassWeights('<=50K=2'), [['<=50K', 2]]);
});

test('--class-weights refuses what it cannot apply', async () => {
  for (const text of ['', '9', 'sick', 'sick=', 'sick=0', 'sick=-1', 'sick=1e9', 'sick=2,5'])
    assert.throws(() => parseClassWeights(text), /CLASS=WEIGHT/);
  await assert.rejects(weightsOf('ill=9'), /no class "ill"\. Use one of "healthy", "sick"/);
  await assert.rejects(weightsOf('sick=9,Sick=2'), /two weights/);
  await assert.rejects(weightsOf('balanced'), /needs data/);
  const text = textModel({ context: 8, width: 8, layers: 1, heads: 1 });
  await assert.rejects(weightsOf('0=2', text), /does not train a classifier/);
});

test('balanced counts data or an example table, and never private data', async (t) => {
  const folder = temporaryFolder(t);
  function write(name: string, healthy: number, sick: number): string {
    const path = join(folder, name);
    writeFileSync(path, `age,outcome\n${'40,healthy\n'.repeat(healthy)}${'70,sick\n'.repeat(sick)}`);
    return path;
  }
  const [cohort, example, declared] = [
    write('cohort.csv', 95, 5),
    write('example.csv', 3, 1),
    join(folder, 'schema.toml'),
  ];
  writeFileSync(declared, '[columns]\n');
  const balanced = async (options: object) =>
    Object.fromEntries(await balancedWeights(table, { directory: folder, ...options }));
  const privacy = { epsilon: 8, delta: 1e-6, unit: 'row' };
  assert.deepEqual(await balanced({ data: [cohort] }), { healthy: 0.53, sick: 10 });
  assert.deepEqual(await balanced({ data: [cohort], schema: example, privacy }), { healthy: 0.67, sick: 2 });
  await assert.rejects(balanced({ data: [cohort], schema: declared, privacy }), /private data/);
  await assert.rejects(balanced({ data: [cohort], askPrivacy: { asked: privacy } }), /private data/);
  await assert.rejects(balanced({ schema: declared }), /no --data/);
  await assert.rejects(balanced({ data: [write('well.csv', 9, 0)] }), /no sample of "sick"/);
  await assert.rejects(balanced({ data: [cohort], schema: cohort, privacy }), /private data/);
  writeFileSync(join(folder, 'policy.toml'), 'privacy = "epsilon=8,delta=1e-6,unit=row"\n');
  await assert.rejects(balanced({ data: [cohort], schema: declared }), /policy\.toml requires differential/);
});

test('balanced counts the targets of arrays', async (t) => {
  const folder = temporaryFolder(t);
  const [{ name, shape = [] } = { name: '' }] = table.graph.graph.inputs;
  const sample = shape.slice(1).map(Number);
  const values = new Float32Array(sample.reduce((product, size) => product * size, 5));
  writeFileSync(join(folder, `${name}.npy`), npyFile('<f4', [5, ...sample], bytesOf(values)));
  writeFileSync(join(folder, 'targets.npy'), npyFile('<i4', [5], bytesOf(Int32Array.of(0, 0, 1, 0, 0))));
  const weights = await balancedWeights(
    { ...table, data: { kind: 'arrays' } },
    {
      directory: folder,
      data: [folder],
    },
  );
  assert.deepEqual(Object.fromEntries(weights), { 0: 0.63, 1: 2.5 });
});
