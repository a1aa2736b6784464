/**
 * Style, types and quick tests of the Python code, by the Python that `scripts/python.ts` prepares.
 *
 *     npm run python
 */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('..', import.meta.url));
const programs = join(root, 'node_modules/.cache/murmuration/python/bin');
const examples = join(root, 'packages/trainer/examples');
const benchmarks = [
  'classifiers',
  'confidential',
  'knowledge',
  'large/attach',
  'rivals',
  'secure',
  'speech',
  'tables',
].map((name) => join(root, 'scripts/bench', name));

const checks = [
  ['ruff', 'check', '.', examples, ...benchmarks],
  ['ruff', 'format', '--check', '.', examples, ...benchmarks],
  ['mypy'],
  ['pytest', '--quiet', '--durations', '5', '-m', 'not slow'],
] as const;

for (const [program, ...words] of checks) {
  const options = { cwd: join(root, 'packages/trainer/python'), stdio: 'inherit' } as const;
  const { status } = spawnSync(join(programs, program), words, options);
  if (status !== 0) process.exitCode = 1;
}
