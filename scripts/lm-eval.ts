/** EleutherAI's lm-evaluation-harness, in a Python environment of its own that sees the PyTorch of `python.ts`. */
import { execFileSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const timeoutMs = 15 * 60_000;
const cache = fileURLToPath(new URL('../node_modules/.cache/murmuration', import.meta.url));

/** The extra `hf` would add peft, which the tests do not use. */
const packages = ['lm-eval[api]==0.4.13', 'accelerate'];

const run = (program: string, ...words: readonly string[]): string =>
  execFileSync(program, words, { timeout: timeoutMs, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] });

const packagesOf = (python: string): string =>
  run(python, '-c', 'import sysconfig; print(sysconfig.get_path("purelib"))').trim();

/** The Python that has it, installed on first use in `LM_EVAL_VENV` or a folder that git ignores. Throws where that fails. */
export function installLmEval(): string {
  const folder = process.env.LM_EVAL_VENV ?? join(cache, 'lm-eval');
  const python = join(folder, 'bin/python3');
  const done = join(folder, packages.join('+'));
  if (existsSync(done)) return python;
  const torchPython = join(cache, 'python/bin/python3');
  run(torchPython, '-m', 'venv', '--without-pip', folder);
  writeFileSync(join(packagesOf(python), 'torch.pth'), packagesOf(torchPython));
  run(python, '-m', 'pip', 'install', '--quiet', '--no-compile', '--disable-pip-version-check', ...packages);
  writeFileSync(done, '');
  return python;
}
