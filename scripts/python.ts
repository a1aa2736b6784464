/**
 * Prepares a Python with PyTorch, for the tests of the trainer and the checks of its Python code, in a folder that git
 * ignores. It fails where Python or a package cannot be installed.
 *
 *     node scripts/python.ts
 */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const timeoutMs = 20 * 60_000;
const folder = fileURLToPath(new URL('../node_modules/.cache/murmuration/python', import.meta.url));
const python = join(folder, 'bin/python3');
/** The newest for which onnxruntime has a build. */
const version = readFileSync(new URL('../.python-version', import.meta.url), 'utf8').trim();

/** Pinned, so that no new release fails a commit that has passed. */
const packages = [
  'torch==2.16.0',
  'numpy==2.6.0',
  'onnx==1.24.0',
  'onnxruntime==1.32.0',
  'pandas==3.1.2',
  'pillow==13.1.0',
  'transformers==5.27.1',
  'safetensors==0.8.0',
  'accelerate==1.16.0',
  'peft==0.22.0',
  'lightning==2.6.6',
  'pytest==9.2.0',
  'ruff==0.17.9',
  'mypy==2.5.0',
];

/** Only the modules that these import are compiled: most are never used, and tests do not write bytecode. */
const warmUp =
  'import sys; sys.dont_write_bytecode = False; import onnx, onnxruntime, pandas, pytest; ' +
  'import torch.distributed.run, torch.distributed.fsdp, torch._inductor.compile_fx; ' +
  'from transformers import AutoTokenizer, LlamaForCausalLM, pipeline';

const run = (program: string, ...words: readonly string[]): void => {
  execFileSync(program, words, { timeout: timeoutMs, stdio: ['ignore', 'ignore', 'pipe'] });
};

try {
  mkdirSync(dirname(folder), { recursive: true });
  if (!existsSync(python)) run(`python${version}`, '-m', 'venv', folder);
  run(python, '-m', 'pip', 'install', '--quiet', '--no-compile', '--disable-pip-version-check', ...packages);
  run(python, '-c', warmUp);
  console.log(`PyTorch is in ${folder}`);
} catch (error) {
  const { stderr, message } = error as Error & { readonly stderr?: Buffer };
  const reason = stderr?.toString().trim().split('\n').at(-1) || message.split('\n')[0];
  console.error(`Cannot install PyTorch: ${reason}`);
  process.exitCode = 1;
}
