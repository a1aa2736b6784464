/** What a file contains that its owner may not want to teach. A finding never has the text itself. */
import { withHint } from '@murmuration/base';
import { findingsMax } from '../defaults.ts';
import { LeftOut } from '../errors.ts';

export interface Finding {
  /** In words: `password`, `hidden text`, `phone number`. */
  readonly what: string;
  /** `line 3`; in a file without lines `paragraph 3`, `page 3`, `slide 3` or `record 3`; or `whole file`. */
  readonly where: string;
  /** Otherwise it is only flagged, and trained on. */
  readonly isLeftOut: boolean;
  /** `contactDetails` keeps it. */
  readonly isContact?: true;
}

/** Of all findings, listed or not. */
export interface FindingCounts {
  readonly leftOut: number;
  readonly flagged: number;
}

const countOf = ({ isLeftOut }: Finding): keyof FindingCounts => (isLeftOut ? 'leftOut' : 'flagged');

/** Admits the first findings of each kind, so that a vault's front matter displaces no password from a list. */
export function createQuota(max: number): (finding: Finding) => boolean {
  const counts = { leftOut: new Map<string, number>(), flagged: new Map<string, number>() };
  return (finding) => {
    const kinds = counts[countOf(finding)];
    const count = kinds.get(finding.what) ?? 0;
    kinds.set(finding.what, count + 1);
    return count < max;
  };
}

type KeptSecrets = Partial<Record<'contact' | 'credential', boolean | undefined>>;

/** Of one file. */
export class Findings {
  /** The first ones. */
  readonly listed: Finding[] = [];
  readonly counts = { leftOut: 0, flagged: 0 };
  /** About the whole file, such as garbled text. */
  readonly warnings: Set<string> = new Set();
  readonly isIncluded: boolean;
  readonly #keeps: KeptSecrets;
  readonly #admits = createQuota(findingsMax.file);

  constructor(isIncluded = false, keeps: KeptSecrets = {}) {
    this.isIncluded = isIncluded;
    this.#keeps = keeps;
  }

  /** Notes a finding. Returns whether to leave it out: not if its owner has chosen to train on it. */
  leavesOut(what: string, where: string, secret?: keyof KeptSecrets): boolean {
    const isLeftOut = !this.isIncluded && !(secret && this.#keeps[secret]);
    const finding: Finding = { what, where, isLeftOut, ...(secret === 'contact' && { isContact: true }) };
    this.counts[countOf(finding)]++;
    if (this.#admits(finding)) this.listed.push(finding);
    return isLeftOut;
  }
}

/** A file of which the filters leave nothing. */
export class Withheld extends LeftOut {
  readonly findings: readonly Finding[];
  readonly findingCounts: FindingCounts;

  constructor(what: string, { listed, counts }: Findings) {
    super(withHint(what, 'Pass `--include` to train on it'), { code: 'private' });
    this.findings = listed;
    this.findingCounts = counts;
  }
}
