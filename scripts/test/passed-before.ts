/** Lets `npm run test:all` resume: the files that passed are remembered until any code changes. */
import { appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { hashFiles } from '../hash-files.ts';
import { filesIn } from './test-files.ts';

export interface PassedBefore {
  readonly files: ReadonlySet<string>;
  add(file: string): void;
}

export function openPassedBefore(root: string, isFresh: boolean): PassedBefore {
  const path = join(root, 'node_modules/.cache/murmuration/passed-tests.jsonl');
  const source = hashFiles(root, [
    ...filesIn(root, 'packages', /\.(ts|js|json|py)$/),
    ...filesIn(root, 'scripts', /./),
    ...filesIn(root, 'test', /./),
  ]);
  const [first, ...lines] = existsSync(path) ? readFileSync(path, 'utf8').trim().split('\n') : [];
  const isCurrent = first === source && !isFresh;
  if (!isCurrent) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, `${source}\n`);
  }
  return { files: new Set(isCurrent ? lines : []), add: (file) => appendFileSync(path, `${file}\n`) };
}
