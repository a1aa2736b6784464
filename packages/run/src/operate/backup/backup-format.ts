/**
 * A backup is one tar archive: `murmur-backup.json` with the facts below, the files of the peer's folder, and last
 * `seal`, which tells whether all before it is as it was written. Any tar lists and unpacks it.
 */

import type { Cid, PeerId, TextSettings } from '@murmuration/base';
import type { Overrides } from '@murmuration/recipe';

/** The metadata stored in a backup. */
export interface BackupFacts {
  /** `whole`: the state needed to resume; `key`: only the peer's identity. */
  readonly kind: 'whole' | 'key';
  readonly peer: PeerId;
  /** `null`, like the other run fields, if the data directory has no run yet. */
  readonly runId: Cid | null;
  readonly run: string | null;
  readonly round: number | null;
  /** In a `key` backup: the run link, including a closed run's secret. */
  readonly link: string | null;
  /** Present if the owner has declined memorizing. A key backup omits consent, since it may be used with other data. */
  readonly memorize?: false;
  /** The saved exclude patterns, which a key backup also contains. */
  readonly exclude?: readonly string[];
  /** The saved columns, speaker, languages and choice of mail, likewise. */
  readonly columns?: TextSettings;
  /** The saved overrides of the recipe, likewise. */
  readonly set?: Overrides;
  /** In a `key` backup: the first round of each choice about memorizing, and of a request not to be replayed. */
  readonly choices?: Readonly<Record<string, number>>;
  /** The creation time, in Unix milliseconds. */
  readonly madeMs: number;
}

export const backupFormat = 1;
export const factsName = 'murmur-backup.json';
export const sealName = 'seal';

export const policyFile = 'policy.toml';

/** Small files that a folder may have beside its key and its ledger. */
export const smallFiles = [
  'vote-key',
  'secret',
  'exclusions',
  'readmissions',
  'releases',
  'ending',
  'amendment',
  'limits',
  policyFile,
  'page-key',
] as const;

/** What was given away of the peer's data: a folder for each collection of records, with these files. */
export const budgetFolder = 'engine/privacy';
export const budgetFiles = ['marks', 'touched', 'spent', 'links'] as const;
/** The paths that the peer has trained on with differential privacy. */
export const protectedFile = 'engine/privacy/protected.jsonl';

/** The noisy class sums that the peer has drawn. */
export const classSumsFile = 'engine/class-sums';

const names = new RegExp(
  `^(key|ledger\\.sqlite|${smallFiles.join('|').replaceAll('.', '\\.')}|engine/(checkpoint|last-delta)-[01]|${budgetFolder}/[0-9a-f]{32}/(${budgetFiles.join('|')})|(best|evaluated)-\\d{1,15}|` +
    '(snapshots|blobs/[a-z2-7]{2})/b[a-z2-7]{58})$',
);

/** Whether a backup may put a file of this name into a folder. */
export const mayHold = (name: string): boolean =>
  [protectedFile, classSumsFile].includes(name) || names.test(name);
