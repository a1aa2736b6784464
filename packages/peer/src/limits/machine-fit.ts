/** Whether a machine can take a role in a run, and if not, what it can do instead. */

import {
  processesBytes,
  type Role,
  type RunConfig,
  type RunSizes,
  roleNeeds,
  sizesOfRun,
  withHint,
} from '@murmuration/base';
import { diskOf, folderBytes } from '@murmuration/store';
import { machineMemory } from '@murmuration/system';
import { memoryShareMax } from '../defaults.ts';
import { PeerError } from '../errors.ts';
import { type PeerConfig, trainsWith } from '../peer-config.ts';

/** The memory and disk space available to a peer. */
export interface MachineRoom {
  readonly memoryBytes: number;
  /** Free on the disk of the data directory, plus what the peer has there already. */
  readonly diskBytes: number;
}

export interface Shortfall {
  readonly of: 'memory' | 'disk';
  readonly neededBytes: number;
  readonly availableBytes: number;
}

/** The role that decides how much memory and disk a peer with these options needs. */
export const roleOf = (config: Pick<PeerConfig, 'data' | 'role' | 'trainer'>): Role =>
  !trainsWith(config) ? 'observer' : config.trainer ? 'external-trainer' : 'training';

/**
 * Returns the memory and disk space available to a peer; `storedBytes`, the run's data already on disk, count as
 * available.
 */
export const machineRoom = (directory: string, storedBytes: number = 0): MachineRoom => ({
  memoryBytes: Math.floor(memoryShareMax * machineMemory().bytes),
  diskBytes: diskOf(directory).freeBytes + storedBytes,
});

/**
 * Returns the resource that is insufficient for the role or, without a role, for storing the weights. A small model is
 * never refused: the estimate is too coarse, and its peer pauses training when memory or disk space runs out.
 */
export function shortfallOf(
  sizes: RunSizes,
  role: Role | undefined,
  room: MachineRoom,
): Shortfall | undefined {
  const needs = roleNeeds(sizes, role ?? 'observer');
  const diskBytes = role ? needs.diskBytes : needs.downloadBytes;
  if (role && needs.memoryBytesMin > Math.max(room.memoryBytes, 2 * processesBytes))
    return { of: 'memory', neededBytes: needs.memoryBytesMin, availableBytes: room.memoryBytes };
  if (diskBytes > Math.max(room.diskBytes, processesBytes))
    return { of: 'disk', neededBytes: diskBytes, availableBytes: room.diskBytes };
  return undefined;
}

/** Formats a size, such as `1.50 GB`. */
export const gigabytes = (bytes: number): string => `${(bytes / 1e9).toFixed(bytes < 1e10 ? 2 : 1)} GB`;

const activities: Readonly<Record<Role, string>> = {
  observer: 'following the run',
  'external-trainer': 'the peer beside the trainer',
  training: 'training',
};

/** Alternative flags for a new run, and the resulting sizes. */
export interface Alternative {
  readonly flags: string;
  readonly sizes: RunSizes;
}

/**
 * Explains why a run does not fit this machine; `undefined` if it fits. It suggests only remedies that fit: the first
 * such entry of `alternatives`, and lighter roles.
 */
export function misfitInWords(
  sizes: RunSizes,
  role: Role | undefined,
  room: MachineRoom,
  alternatives: readonly Alternative[] = [],
): string | undefined {
  const shortfall = shortfallOf(sizes, role, room);
  if (!shortfall) return undefined;
  const { of, neededBytes, availableBytes } = shortfall;
  const lighter: readonly (Alternative & { readonly role: Role })[] = [
    { flags: '--trainer torch to train on a GPU', sizes, role: 'external-trainer' },
    { flags: '--observer to follow the run while others train', sizes, role: 'observer' },
  ];
  const choices = [
    ...alternatives
      .filter((each) => !shortfallOf(each.sizes, role, room))
      .slice(0, 1)
      .map((each) => ({ ...each, role })),
    ...lighter.filter((each) => role && !shortfallOf(sizes, each.role, room)),
  ].map((each) => {
    const needs = roleNeeds(each.sizes, each.role ?? 'observer');
    const diskBytes = each.role ? needs.diskBytes : needs.downloadBytes;
    return `${each.flags} (${gigabytes(of === 'memory' ? needs.memoryBytesMin : diskBytes)})`;
  });
  const more =
    of === 'memory' ? 'use a machine with more memory' : 'free some space or pass --store with a larger disk';
  const remedy =
    choices.length > 0
      ? `Pass ${choices.join(', or ')}; or ${more}.`
      : `${more[0]?.toUpperCase()}${more.slice(1)}.`;
  return withHint(
    `${role ? activities[role] : 'storing its weights'} needs at least ${gigabytes(neededBytes)} of ` +
      `${of === 'memory' ? 'memory' : 'disk space'}, and ${gigabytes(availableBytes)} are available.`,
    remedy,
  );
}

/** Throws `PeerError` `machine-too-small`. */
export function checkMachineFits(run: RunConfig, config: PeerConfig, directory: string): void {
  const misfitWith = (ownBytes: number) =>
    misfitInWords(sizesOfRun(run), roleOf(config), machineRoom(directory, ownBytes));
  // Measuring the directory visits every delta.
  const misfit = misfitWith(0) && misfitWith(folderBytes(directory));
  if (misfit)
    throw new PeerError(`The run is too large for this machine: ${misfit}`, { code: 'machine-too-small' });
}
