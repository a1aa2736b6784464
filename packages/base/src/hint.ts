/**
 * Messages are strings in events, caches and released JSON. A remedy that needs the command line therefore follows its
 * problem as a hint, as in Git and PostgreSQL. The problem names no option, so an interface without options shows it alone.
 */
const marker = ' Hint: ';

export interface Advice {
  readonly problem: string;
  readonly remedy?: string;
}

export const withHint = (problem: string, remedy: string): string =>
  `${problem.replace(/\.$/, '')}.${marker}${remedy}`;

export function adviceIn(message: string): Advice {
  const at = message.lastIndexOf(`.${marker}`) + 1;
  return at > 0
    ? { problem: message.slice(0, at), remedy: message.slice(at + marker.length) }
    : { problem: message };
}

/** Appends a sentence. A message that may end in a path, link or command gets no period: the sentence gets a new line. */
export function withSentence(message: string, sentence: string): string {
  if (/[.!?]$/.test(message)) return `${message} ${sentence}`;
  return /["'`)]$/.test(message) ? `${message}. ${sentence}` : `${message}\n${sentence}`;
}
