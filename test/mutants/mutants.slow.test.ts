import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { mutantTable } from '../../scripts/simulate/tables.ts';
import { isThorough } from '../thorough.ts';
import { catchMutant, catchMutants } from './catch-mutant.ts';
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

/** The sample has those that the calm scenario notices, and the first that is a changed replica. */
const chosen = mutants.filter((one) => isThorough || one.plan === 'calm' || one === protocolMutants[0]);

test('simulate catches broken builds, and passes the unbroken one with the same seeds', async (t) => {
  for (const [index, verdict] of (await catchMutants(chosen)).entries()) {
    const { breaks, name } = chosen[index];
    await t.test(`${breaks}: ${name}`, () => {
      assert.equal(verdict.seed, seeds[name], 'npm run simulator-tables finds the seeds anew');
      assert.deepEqual(verdict.problemsOfSound, []);
    });
  }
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
