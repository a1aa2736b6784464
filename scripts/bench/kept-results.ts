/** Where long benchmarks keep finished trainings: they resume, but never with a result of other code. */
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { hashFiles } from '../hash-files.ts';
import { processorName } from '../processor.ts';
import { filesIn } from '../test/test-files.ts';

const checkout = fileURLToPath(new URL('../..', import.meta.url));

export const keepDefault = join(checkout, 'node_modules/.cache/murmuration-bench');

/** The folder in `keep` for what the present source, dependencies, Node and processor compute from `inputs`. */
export function resultsFolder(keep: string, inputs: unknown, root: string = checkout): string {
  const source = hashFiles(root, [
    ...filesIn(root, 'packages', /^packages\/[^/]+\/src\//),
    ...filesIn(root, 'scripts', /\.ts$/),
    'package-lock.json',
  ]);
  const key = JSON.stringify([source, process.version, processorName(), inputs]);
  return join(keep, 'results', createHash('sha256').update(key).digest('hex').slice(0, 16));
}
