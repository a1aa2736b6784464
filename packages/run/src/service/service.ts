/**
 * A peer that starts by itself: with the machine, or when its owner logs in. Each system has a manager for that, which
 * reads a file and takes a few commands; a `Plan` says which.
 */
import { basename, resolve } from 'node:path';

export interface ServiceOptions {
  readonly store: string;
  readonly system: boolean;
}

export interface ServiceInit {
  /** The absolute path of the data directory. */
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
  /** The service's definition, if the manager reads it from a file. */
  readonly file?: { readonly path: string; readonly text: string };
  /** Otherwise, this prints the installed definition. */
  readonly query?: Step;
  /** Whether an installed definition is that of this data directory. */
  isOwn(definition: string): boolean;
  /** Its `startCommand`; empty if that is unknown. */
  commandIn(definition: string): readonly string[];
  /** Throws if the service could not work. */
  check?(env: NodeJS.ProcessEnv): void;
  readonly install: readonly Step[];
  /** Replaces an installed service, if `install` does not. */
  readonly reinstall?: readonly Step[];
  readonly start: readonly Step[];
  /** Also cancels a pending restart. */
  readonly stop: Step;
  readonly remove: readonly Step[];
  readonly status: Step;
  /** Otherwise only the data directory's lock shows whether the peer runs. */
  readonly statusFailsIfStopped?: boolean;
  /** Why the service may be unable to read its program, its data directory or these training data. */
  warningFor?(data: readonly string[]): string | undefined;
  /** What helps against what the manager said, where that is known. */
  remedyFor?(said: string): string | undefined;
  /** What people should know, beside that it is installed. */
  readonly note?: string;
}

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
