/**
 * `npm run simulator-tables`: runs every broken build until a seed of its scenario catches it, and writes these seeds,
 * the table of broken builds, and the drawing in docs/internals/simulator.md. To be run after a
 * change of the protocol. The exit code is 1 when a build was caught by no seed.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { draw, scenarioOf, simulate } from '@murmuration/simulator';
import { catchMutant } from '../test/mutants/catch-mutant.ts';
import { mutants } from '../test/mutants/mutants.ts';
import { seeds as known } from '../test/mutants/seeds.ts';
import { mutantTable } from './simulate/tables.ts';

const root = new URL('../', import.meta.url);
/** Broken builds that run at once. */
const atOnce = 2;

/** The drawing under the command that makes it. */
function replaceDrawing(text: string): string {
  const [shown = '', json = ''] = /```\n\$ npm run -s simulate -- '(.*)'\n/.exec(text) ?? [];
  const from = text.indexOf(shown) + shown.length;
  if (!shown) throw new Error('simulator.md: expected a drawing under its command');
  const drawing = draw(simulate(scenarioOf(JSON.parse(json) as object), { isTraced: true }));
  return `${text.slice(0, from)}${drawing}\n${text.slice(text.indexOf('```', from))}`;
}

const caught = new Map<string, number>();
const left = [...mutants];
await Promise.all(
  Array.from({ length: atOnce }, async () => {
    for (let mutant = left.shift(); mutant; mutant = left.shift()) {
      const { name, plan } = mutant;
      const seed = await catchMutant(mutant).catch((cause: Error) => {
        throw new Error(`${name}: ${cause.message}`, { cause });
      });
      console.error(`${name}: ${seed === undefined ? 'NOT CAUGHT' : `${plan} seed ${seed}`}`);
      if (seed === undefined) process.exitCode = 1;
      else caught.set(name, seed);
    }
  }),
);

const seeds = Object.fromEntries(mutants.map(({ name }) => [name, caught.get(name) ?? known[name] ?? 0]));
writeFileSync(
  new URL('test/mutants/seeds.ts', root),
  [
    '/** A seed that catches each broken build. Written by `npm run simulator-tables`. */',
    'export const seeds: Readonly<Record<string, number>> = {',
    ...Object.entries(seeds).map(([name, seed]) => `  '${name}': ${seed},`),
    '};',
    '',
  ].join('\n'),
);
writeFileSync(new URL('test/mutants/MUTANTS.md', root), mutantTable(seeds));
const page = new URL('docs/internals/simulator.md', root);
writeFileSync(page, replaceDrawing(readFileSync(page, 'utf8')));
