/**
 * Prepares two Python environments for the tests, in a folder that git ignores: one with PyTorch, which also checks the
 * trainer's code, and a small one with onnxruntime. It fails where Python or a package cannot be installed.
 *
 *     node scripts/python.ts
 */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const timeoutMs = 20 * 60_000;
const cache = fileURLToPath(new URL('../node_modules/.cache/murmuration', import.meta.url));

interface Environment {
  readonly folder: string;
  readonly version: string;
  /** Pinned, so that no new release fails a commit that has passed. */
  readonly packages: readonly string[];
  /** Only the modules that these lines load are compiled: most are never used, and tests do not write bytecode. */
  readonly warmUp: readonly string[];
}

const common = ['numpy==2.6.0', 'pandas==3.1.2', 'pillow==13.1.0'];

const environments: Readonly<Record<string, Environment>> = {
  onnxruntime: {
    folder: join(cache, 'onnx-python'),
    // The newest for which onnxruntime has a build.
    version: readFileSync(new URL('../.python-version', import.meta.url), 'utf8').trim(),
    packages: [...common, 'onnxruntime==1.32.0'],
    warmUp: ['import onnxruntime, pandas, PIL.Image; PIL.Image.init()'],
  },
  PyTorch: {
    folder: join(cache, 'python'),
    version: '3.15',
    packages: [
      ...common,
      'torch==2.16.0',
      'onnx==1.24.0',
      'transformers==5.27.1',
      'safetensors==0.8.0',
      'accelerate==1.16.0',
      'peft==0.22.0',
      'lightning==2.6.6',
      'pytest==9.2.0',
      'ruff==0.17.9',
      'mypy==2.5.0',
    ],
    warmUp: [
      'import lightning, onnx.backend.test.case.node, onnx.inliner, onnx.reference, pandas, peft, pytest',
      'import torch.distributed.checkpoint.state_dict, torch.distributed.fsdp, torch.distributed.run',
      'import torch.distributed.tensor.parallel, torch._inductor.compile_fx',
      'from transformers import GPT2LMHeadModel, LlamaForCausalLM, Trainer, WhisperProcessor, pipeline',
    ],
  },
};

const run = (program: string, ...words: readonly string[]): void => {
  execFileSync(program, words, { timeout: timeoutMs, stdio: ['ignore', 'ignore', 'pipe'] });
};

function prepare({ folder, version, packages, warmUp }: Environment): void {
  const python = join(folder, 'bin/python3');
  if (!existsSync(join(folder, `bin/python${version}`)))
    run(`python${version}`, '-m', 'venv', '--clear', folder);
  run(python, '-m', 'pip', 'install', '--quiet', '--no-compile', '--disable-pip-version-check', ...packages);
  run(python, '-c', ['import sys; sys.dont_write_bytecode = False', ...warmUp].join('\n'));
}

for (const [name, environment] of Object.entries(environments)) {
  try {
    prepare(environment);
    console.log(`${name} is in ${environment.folder}`);
  } catch (error) {
    const { stderr, message } = error as Error & { readonly stderr?: Buffer };
    const reason = stderr?.toString().trim().split('\n').at(-1) || message.split('\n')[0];
    console.error(`Cannot install ${name} on Python ${environment.version}: ${reason}`);
    process.exitCode = 1;
  }
}
