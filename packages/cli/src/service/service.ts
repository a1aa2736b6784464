/**
 * A peer that starts by itself: with the machine, or when its owner logs in. Each system has a manager for that, which
 * reads a file and takes a few commands; a `Plan` says which.
 */
import { basename, resolve } from 'node:path';

export interface ServiceInit {
  /** The folder of the peer. */
  readonly store: string;
  /** For the whole machine, not for one user: needs an administrator. */
  readonly isOfSystem: boolean;
  /** Who owns the folder: the service of a machine runs as this user. */
  readonly user: string;
  /** The home of whoever installs it. */
  readonly home: string;
  /** Of whoever installs it; launchd knows users by it. */
  readonly userId: number;
  /** What starts `murmur`: Node and the file of the command. */
  readonly program: readonly string[];
}

/** A command, and whether the plan goes on where it fails. */
export interface Step {
  readonly command: readonly [string, ...string[]];
  readonly mayFail?: boolean;
  /** The contents of a temporary file, whose path is the command's last word. */
  readonly file?: Uint8Array;
}

export interface Plan {
  /** What the manager calls it. */
  readonly name: string;
  /** What the manager reads, if it reads a file; `folder` is how the peer's folder is written in there. */
  readonly file?: { readonly path: string; readonly text: string; readonly folder: string };
  readonly install: readonly Step[];
  readonly remove: readonly Step[];
  readonly status: Step;
  /** What helps against what the manager said, where that is known. */
  remedyFor?(said: string): string | undefined;
  /** What people should know, beside that it is installed. */
  readonly note?: string;
}

/** How long a manager waits for a stop: a checkpoint of 100 GB at 60 MB/s. A peer that hangs ends itself sooner. */
export const stopSeconds = 1_800;

/** By the last part of its path: two folders of one name cannot both be services. */
export const serviceName = (store: string): string =>
  `murmur-${
    basename(resolve(store))
      .replace(/[^\w-]+/g, '-')
      .replace(/^-+|-+$/g, '') || 'peer'
  }`;

/** What the service runs. A peer that has ended its run has nothing left to do, and ends well. */
export const startCommand = ({ program, store }: ServiceInit): readonly string[] => [
  ...program,
  'start',
  '--store',
  resolve(store),
];
