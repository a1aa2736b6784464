/**
 * Which files and folders are trained on with a promise, by any peer of this user and machine. A second peer that forgets
 * `--privacy` would give away without a word what the first one protects.
 */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { type Guarantee, guaranteeInWords } from '@murmuration/privacy';
import { namesOf, overlapWith } from './data-paths.ts';
import { diskError } from './errors.ts';
import { findCopy, fingerprintsOf } from './fingerprints.ts';
import { JsonLines } from './json-lines.ts';

export interface ProtectedPath {
  readonly path: string;
  /** The promise, in words. */
  readonly privacy: string;
  /** Where the path itself is not among the data: their file that equals a protected one. */
  readonly copy?: string;
}

interface Line extends Omit<ProtectedPath, 'copy'> {
  /** Fingerprints; 0.5.0 wrote none. */
  readonly files?: readonly string[];
}

const linesIn = (ledger: string): JsonLines<Line> =>
  new JsonLines<Line>(join(ledger, 'protected.jsonl'), {
    isValid: ({ path, privacy }) => typeof path === 'string' && typeof privacy === 'string',
    remedy: 'It named protected data: delete the line, then start their peer with --privacy',
  });

/** Records that these files, folders and patterns are protected; durable when it returns. Throws `BudgetError` `disk`. */
export function noteProtected(ledger: string, data: readonly string[], guarantee: Guarantee): void {
  const privacy = guaranteeInWords(guarantee);
  const files = fingerprintsOf(data);
  try {
    mkdirSync(ledger, { recursive: true, mode: 0o700 });
    linesIn(ledger).include(
      namesOf(data).map((path, index) => ({ path, privacy, files: index === 0 ? files : [] })),
    );
  } catch (error) {
    throw diskError(error, ledger);
  }
}

/**
 * The protected path that is one of these, within one or around one, or that had a file of which these have a copy; the
 * first, if there are several. Throws `BudgetError` `disk`.
 */
export function protectedPathIn(ledger: string, data: readonly string[]): ProtectedPath | undefined {
  const lines = linesIn(ledger).read();
  if (lines.length === 0) return undefined;
  const overlaps = overlapWith(data);
  const found = lines.find(({ path }) => overlaps(path));
  if (found) return { path: found.path, privacy: found.privacy };
  const copy = findCopy(data, new Set(lines.flatMap(({ files = [] }) => files)));
  const original = copy && lines.find(({ files }) => files?.includes(copy.fingerprint));
  return original && { path: original.path, privacy: original.privacy, copy: copy.path };
}

/** Paths that 0.5.0 protected: it did not record which collection came from them. */
export const unlinkedPaths = (ledger: string): readonly string[] =>
  linesIn(ledger)
    .read()
    .flatMap(({ path, files }) => (files ? [] : [path]));
