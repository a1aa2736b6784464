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

/** The format that runs are founded with. They need a later one once they have something that came with it. */
export const protocolVersion = 1;

/** The format that runs with spare keys are founded with. */
export const sparesVersion = 3;

/** The format that runs are founded with in which peers say what they promise to the people in their data. */
export const claimsVersion = 4;

/**
 * The format that runs are founded with that are open to strangers: by another rule than the mean, by weights, scores or
 * evaluations.
 */
export const strangersVersion = 5;

/**
 * The format of trusted runs, in which guests count as much as members, and which can stop early; and of
 * runs that share running statistics, name their classes, train on tables, train a part of a model or have more than 2 GB of weights.
 */
export const trustedVersion = 6;

/** The format of runs that fine-tune with replay and study material, or that weight peers by their samples. */
export const fineTuningVersion = 7;

/** The format of runs with a `study`: exact sums over the tables of several sites. */
export const studyVersion = 8;

/** The format of runs with a seed, a recipe, a probe, speech, k above 1,024, scaled images of more than 8 bits, several labels for a sample, or a study with ordered levels. */
export const scalesVersion = 9;

/** The format of runs that end on their best round, or whose history of norms is clipped. */
export const bestRoundVersion = 10;
