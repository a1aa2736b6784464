export interface Range {
  readonly start: number;
  readonly end: number;
}

/** Recognizes one kind of credential or personal data. */
export interface Detector {
  /** As in `Finding`. */
  readonly what: string;
  /** It sees only the lines that have one of these, as `createCueSearch` reads them. */
  readonly cues: readonly string[];
  /** The lines after a cue's that belong to it. Unless it finds contact details, it also sees the line after them. */
  readonly joins?: RegExp;
  /** With `contactDetails`, what it finds is trained on. */
  readonly isContact?: boolean;
  /** In order, and in linear time. */
  find(text: string): Iterable<Range>;
}

/** `pattern` is global, and matches no empty text. */
export const matching =
  (pattern: RegExp, accepts?: (match: RegExpExecArray) => boolean): Detector['find'] =>
  (text) => {
    const found: Range[] = [];
    for (let match = pattern.exec(text); match; match = pattern.exec(text))
      if (accepts?.(match) !== false) found.push({ start: match.index, end: match.index + match[0].length });
    return found;
  };
