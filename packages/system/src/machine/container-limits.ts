/**
 * What a container, or a service, may take of its machine, as Linux' control groups say it. A group has what is left by
 * all groups around it, of which a container may see only the innermost.
 */

import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { answerOf } from './systems/system.ts';

/** Absent: as much as the machine has. */
export interface ContainerLimits {
  readonly memoryBytes?: number | undefined;
  /** Processor time by time, 1.5 for one core and a half. */
  readonly cores?: number | undefined;
}

interface ControlGroups {
  /** Where they are mounted. */
  readonly folder: string;
  /** File that says which ones our process is in. */
  readonly own: string;
}

const system: ControlGroups = { folder: '/sys/fs/cgroup', own: '/proc/self/cgroup' };

const textOf = (path: string): string | undefined => answerOf(() => readFileSync(path, 'utf8').trim());

/** The folders of a group and of all around it, those first that may not be visible here. */
function foldersOf(root: string, group: string): string[] {
  const folders: string[] = [];
  for (let path = join('/', group); ; path = dirname(path)) {
    folders.push(join(root, path));
    if (path === dirname(path)) return folders;
  }
}

/** Where a controller has its files: by itself (version 1), or with all others (version 2, controller ''). */
function placesOf(controller: string, { folder, own }: ControlGroups): string[] {
  const lines = (textOf(own) ?? '').split('\n').map((line) => line.split(':'));
  const line = lines.find(([, names]) => (names ?? '').split(',').includes(controller));
  if (!line) return [];
  const group = line.slice(2).join(':');
  const mounts = controller === '' ? [folder, join(folder, 'unified')] : [line[1] as string, controller];
  const roots = controller === '' ? mounts : mounts.map((name) => join(folder, name));
  return roots.flatMap((root) => foldersOf(root, group));
}

/** Where nobody has set a limit, version 1 says a number near 2⁶³, and version 2 `max`. */
const amountOf = (text: string | undefined): number => {
  const amount = Number(text || Number.NaN);
  return amount > 0 && amount < 2 ** 60 ? amount : Number.POSITIVE_INFINITY;
};

const smallest = (amounts: readonly number[]): number | undefined => {
  const least = Math.min(...amounts);
  return Number.isFinite(least) ? least : undefined;
};

/** The share of time that `quota` is of `period`, of each group that has one. */
const coresOf = (quota: string | undefined, period: string | undefined): number =>
  amountOf(quota) / amountOf(period ?? '100000');

export function containerLimits(groups: ControlGroups = system): ContainerLimits {
  const together = placesOf('', groups);
  return {
    memoryBytes: smallest([
      ...together.flatMap((folder) => [
        amountOf(textOf(join(folder, 'memory.max'))),
        amountOf(textOf(join(folder, 'memory.high'))),
      ]),
      ...placesOf('memory', groups).map((folder) => amountOf(textOf(join(folder, 'memory.limit_in_bytes')))),
    ]),
    cores: smallest([
      ...together.map((folder) => {
        const [quota, period] = (textOf(join(folder, 'cpu.max')) ?? '').split(' ');
        return coresOf(quota, period);
      }),
      ...placesOf('cpu', groups).map((folder) =>
        coresOf(textOf(join(folder, 'cpu.cfs_quota_us')), textOf(join(folder, 'cpu.cfs_period_us'))),
      ),
    ]),
  };
}
