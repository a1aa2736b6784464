/** Debian's Slurm on one node, in namespaces that end with it. Nothing is installed. */
import { execFile, spawn } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { unpackPackage } from '../../scripts/debian-package.ts';
import { until } from '../until.ts';
import { run } from './namespaces.ts';

const script = join(import.meta.dirname, 'slurm.sh');
const packages = 'libhwloc15 liblua5.1-0 libmunge2 slurm-wlm-basic-plugins slurm-client slurmctld slurmd';

/** Returns why Slurm cannot run here, or `false`. */
export function downloadSlurm(folder: string): string | false {
  try {
    run(['unshare', '--net', '--uts', '--pid', '--fork', '--mount-proc', 'true']);
    for (const name of packages.split(' ')) {
      mkdirSync(join(folder, name));
      unpackPackage(name, join(folder, name));
      cpSync(join(folder, name, 'package'), join(folder, 'root'), {
        recursive: true,
        verbatimSymlinks: true,
      });
    }
    return false;
  } catch (error) {
    return `needs root on Linux, and Debian's Slurm: ${(error as Error).message}`;
  }
}

export interface Slurm {
  /** Runs a shell command on the login node. Jobs inherit its environment. */
  shell(command: string, cwd?: string): Promise<string>;
  end(): void;
}

/** `folder` is that of `downloadSlurm`. */
export async function startSlurm(folder: string, environment: NodeJS.ProcessEnv): Promise<Slurm> {
  const [root, state] = [join(folder, 'root'), mkdtempSync(join(folder, 'state-'))];
  const libraries = join(root, 'usr/lib', `${run(['uname', '-m']).trim()}-linux-gnu`);
  const env = {
    ...environment,
    PATH: `${root}/usr/bin:${environment.PATH}`,
    LD_LIBRARY_PATH: `${libraries}:${libraries}/slurm-wlm`,
    SLURM_CONF: join(state, 'slurm.conf'),
  };
  const namespaces = ['--net', '--uts', '--pid', '--fork', '--kill-child', '--mount-proc'];
  const cluster = spawn('unshare', [...namespaces, 'bash', script, root, state], {
    env,
    stdio: ['pipe', 'ignore', 'inherit'],
  });
  const enter = [`--target=${cluster.pid}`, '--net', '--uts', 'bash', '-ec'];
  const shell = async (command: string, cwd?: string): Promise<string> =>
    (await promisify(execFile)('nsenter', [...enter, command], { env, cwd })).stdout.trim();
  // Before its settings exist, the process may still be in this machine's network.
  const isIdle = async (): Promise<boolean> =>
    existsSync(join(state, 'node.log')) && (await shell('sleep 1; sinfo -h -o %t || true')) === 'idle';
  await until(`Slurm is idle: see ${state}`, isIdle);
  return { shell, end: () => void cluster.kill('SIGKILL') };
}
