import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { runTask } from '@murmuration/simulator';
import { mutantTable } from '../../scripts/simulate/tables.ts';
import { isThorough } from '../thorough.ts';
import { catchMutant } from './catch-mutant.ts';
import { mutants } from './mutants.ts';
import { protocolMutants } from './protocol-mutants.ts';
import { seeds } from './seeds.ts';

test('mutants break every guarantee, each inside the replica too', () => {
  const guarantees = ['G1', 'G2', 'G3', 'G4', 'G5', 'G6', 'G7', 'G8'];
  for (const guarantee of guarantees)
    assert.ok(
      protocolMutants.some(({ breaks }) => breaks === guarantee),
      guarantee,
    );
  assert.ok(mutants.length >= 24 && protocolMutants.length >= 12);
  assert.equal(new Set(mutants.map(({ name }) => name)).size, mutants.length);
});

test('mutants replace functions of modules that are there', () => {
  const modules = new Set(mutants.flatMap(({ replacements }) => replacements.map(({ module }) => module)));
  const missing = [...modules].filter(
    (module) => !existsSync(new URL(`../../packages/${module}`, import.meta.url)),
  );
  assert.deepEqual(missing, [], 'replacement.ts names modules twice: as a path, and in `typeof import`');
});

test('MUTANTS.md lists every broken build with its seed', () => {
  const listed = readFileSync(new URL('MUTANTS.md', import.meta.url), 'utf8');
  assert.equal(listed, mutantTable(seeds), 'npm run simulator-tables writes it anew');
});

/** `npm test` takes those that the calm scenario notices, and the first that is a changed replica. */
const chosen = mutants.filter((one) => isThorough || one.plan === 'calm' || one === protocolMutants[0]);

const soundPlans = new Map<string, readonly string[]>();
/** What the unbroken build does with the same seed: several mutants share it. */
function problemsOfSound(name: string, seed: number): readonly string[] {
  const key = `${name} ${seed}`;
  const problems = soundPlans.get(key) ?? runTask({ kind: 'seed', name, seed }).problems;
  soundPlans.set(key, problems);
  return problems;
}

for (const mutant of chosen)
  test(`simulate catches a broken build by ${mutant.breaks}: ${mutant.name}`, async () => {
    const seed = await catchMutant(mutant);
    assert.equal(seed, seeds[mutant.name], 'npm run simulator-tables finds the seeds anew');
    assert.deepEqual(problemsOfSound(mutant.plan, seed as number), []);
  });

test('a worker with a broken build fails when a module of it is loaded by nobody', async () => {
  const [first] = mutants;
  assert.ok(first);
  const nowhere = { module: 'protocol/src/none.ts', name: 'none', replace: () => () => undefined };
  await assert.rejects(
    catchMutant({ ...first, replacements: [nowhere] }),
    /protocol\/src\/none\.ts: expected it to be loaded/,
  );
});
