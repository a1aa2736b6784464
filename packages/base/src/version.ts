/**
 * Which murmur this is, and which formats it has. A format is a number that rises with every change that an earlier
 * version would not understand; each version goes on to read and speak all earlier formats.
 */

/** The software version and run format that a peer advertises. */
export interface Release {
  /** The version of the program. */
  readonly version: string;
  /** The newest format of runs that it can take part in: settings, messages, ledger, rules. */
  readonly runFormat: number;
}

/** This program; `version` is that of the root's `package.json`. */
export const thisRelease: Release = { version: '0.10.0-dev', runFormat: 10 };

/** The format of a peer's folder: ledger, records, settings, blobs, snapshots, the engine's checkpoints. */
export const storeFormat = 2;

/** For whoever has something of a format that this program does not know: what it needs, what this is, what to do. */
export const otherFormat = (what: string, needed: number, known: number): string =>
  `${what} needs format ${needed}, but murmur ${thisRelease.version} has format ${known}. ` +
  (needed > known ? 'Update murmur.' : 'Use the version that created it.');

/** From this run format on, contributions carry testimony: weights, scores and evaluations. */
export const strangersVersion = 5;

/** From this run format on, a block has room for several deltas of any size. */
export const trustedVersion = 6;
