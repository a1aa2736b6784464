/** What a file contains that its owner may not want to teach. A finding never has the text itself. */

export interface Finding {
  /** In words: `password`, `hidden text`, `phone number`. */
  readonly what: string;
  /** `line 3`; in a file without lines `paragraph 3`, `page 3`, `slide 3` or `record 3`. */
  readonly where: string;
  /** Otherwise it is only flagged, and trained on. */
  readonly isLeftOut: boolean;
}

/** Of one file. */
export class Findings {
  readonly listed: Finding[] = [];
  /** About the whole file, such as garbled text. */
  readonly warnings: Set<string> = new Set();
  readonly #isIncluded: boolean;

  constructor(isIncluded = false) {
    this.#isIncluded = isIncluded;
  }

  /** Notes a credential or hidden text. Returns whether to leave it out: not in a file that is included on purpose. */
  leavesOut(what: string, where: string): boolean {
    this.listed.push({ what, where, isLeftOut: !this.#isIncluded });
    return !this.#isIncluded;
  }
}
