/** Programs of conda-forge for the release suite, installed on first use into a folder that git ignores. */
import { execFileSync } from 'node:child_process';
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const timeoutMs = 20 * 60_000;
const cache = fileURLToPath(new URL('../node_modules/.cache/murmuration/conda', import.meta.url));

/** The versions that the manual's statements were tested with. Without `cpu*` the solver may take some GB of CUDA. */
const versions = {
  'llama.cpp': '9222=cpu*',
  ollama: '0.24.0=cpu*',
  python: '3.12.15',
  tensorboard: '2.20.0',
  'qemu-execve-aarch64': '10.2.2',
} as const;

export interface CondaPackage {
  /** The folder of its programs. */
  readonly bin: string;
  /** Why it cannot be installed, as the option `skip` of a test. */
  readonly skip: string | false;
}

export function condaPackage(name: keyof typeof versions): CondaPackage {
  const spec = `${name}=${versions[name]}`;
  const prefix = join(cache, spec.replace(/[^\w.]+/g, '-'));
  const [bin, finished] = [join(prefix, 'bin'), join(prefix, 'finished')];
  if (existsSync(finished)) return { bin, skip: false };
  try {
    rmSync(prefix, { recursive: true, force: true });
    execFileSync(
      'micromamba',
      ['create', '--yes', '--quiet', '--prefix', prefix, '-c', 'conda-forge', spec],
      {
        timeout: timeoutMs,
        stdio: ['ignore', 'ignore', 'pipe'],
      },
    );
    writeFileSync(finished, '');
    return { bin, skip: false };
  } catch (error) {
    const { stderr, message } = error as Error & { readonly stderr?: Buffer };
    const reason = stderr?.toString().trim().split('\n').at(-1) || message.split('\n')[0];
    return { bin, skip: `cannot install ${spec} with micromamba: ${reason}` };
  }
}
