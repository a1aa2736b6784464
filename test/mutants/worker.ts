/**
 * A worker in which builds are broken in turn. `workerData` names the mutants and their points. Whoever imports a module of a
 * point gets another one, which exports all that it does, and of the point a function that calls the replacement. It is
 * a declared function, so that modules which import each other in a circle find it before either has run.
 */
import { registerHooks } from 'node:module';
import { parentPort, workerData } from 'node:worker_threads';
import type { Point } from './replacement.ts';

/** What the worker is told. */
export interface BrokenBuilds {
  readonly names: readonly string[];
  readonly points: readonly Point[];
}

const { names, points } = workerData as BrokenBuilds;
const modules = Map.groupBy(
  new Map(points.map((point) => [`${point.module} ${point.name}`, point])).values(),
  ({ module }) => new URL(`../../packages/${module}`, import.meta.url).href,
);
const loaded = new Set<string>();

const textOf = (url: string, replaced: readonly Point[]): string =>
  [
    `import * as original from ${JSON.stringify(`${url}?original`)};`,
    `import { replaced } from ${JSON.stringify(new URL('replaced.ts', import.meta.url).href)};`,
    `export * from ${JSON.stringify(`${url}?original`)};`,
    ...replaced.map(
      ({ module, name }) =>
        `export function ${name}(...inputs) {
          const replacement = replaced(${JSON.stringify(module)}, ${JSON.stringify(name)}, original.${name});
          return new.target ? new replacement(...inputs) : replacement(...inputs);
        }`,
    ),
  ].join('\n');

registerHooks({
  load(url, context, nextLoad) {
    const replaced = modules.get(url);
    if (!replaced) return nextLoad(url, context);
    loaded.add(url);
    return { format: 'module', source: textOf(url, replaced), shortCircuit: true };
  },
});

const { runMutant } = await import('./run-mutant.ts');
for (const [url, [point]] of modules)
  if (!loaded.has(url)) throw new Error(`${point?.module}: expected it to be loaded by the simulator`);
parentPort?.postMessage(names.map(runMutant));
