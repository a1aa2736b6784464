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
import { withPending } from './pending-protection.ts';
import { fileSharing, phraseSampleOf, phrasesIn } from './phrase-sample.ts';

export interface ProtectedPath {
  readonly path: string;
  /** The promise, in words. */
  readonly privacy: string;
  /** Where the path itself is not among the data: their file that equals a protected one, or has much of its text. */
  readonly copy?: string;
}

interface Line extends Omit<ProtectedPath, 'copy'> {
  /** Fingerprints; 0.5.0 wrote none. */
  readonly files?: readonly string[];
  readonly phrases?: readonly number[];
}

export const protectedLines = (ledger: string): JsonLines<Line> =>
  new JsonLines<Line>(join(ledger, 'protected.jsonl'), {
    isValid: ({ path, privacy }) => typeof path === 'string' && typeof privacy === 'string',
    remedy:
      'It listed protected data. Delete the line, then start the peer that uses the data with --privacy',
  });

/** Records that these files, folders and patterns are protected; durable when it returns. Throws `BudgetError` `disk`. */
export function noteProtected(ledger: string, data: readonly string[], guarantee: Guarantee): void {
  const privacy = guaranteeInWords(guarantee);
  const contents = { files: fingerprintsOf(data), phrases: phraseSampleOf(data) };
  try {
    mkdirSync(ledger, { recursive: true, mode: 0o700 });
    protectedLines(ledger).include(
      namesOf(data).map((path, index) => ({ path, privacy, ...(index === 0 ? contents : { files: [] }) })),
    );
  } catch (error) {
    throw diskError(error, ledger);
  }
}

/**
 * The protected path that is one of these, within one or around one, or whose contents these have; the newest, if
 * there are several. Throws `BudgetError` `disk`.
 */
export function protectedPathIn(ledger: string, data: readonly string[]): ProtectedPath | undefined {
  return withPending(ledger)
    .map((each) => findByBytes(each, data, () => true))
    .findLast(Boolean);
}

/** The same, where `countsPhrases` decides whether common phrases show that a file is a copy of a path. */
export function findByBytes(
  ledger: string,
  data: readonly string[],
  countsPhrases: (path: string, file: string) => boolean,
): ProtectedPath | undefined {
  const lines = protectedLines(ledger).read().toReversed();
  if (lines.length === 0) return undefined;
  const overlaps = overlapWith(data);
  const found = lines.find(({ path }) => overlaps(path));
  if (found) return { path: found.path, privacy: found.privacy };
  const copy = findCopy(data, new Set(lines.flatMap(({ files = [] }) => files)));
  const original = copy && lines.find(({ files }) => files?.includes(copy.fingerprint));
  if (original) return { path: original.path, privacy: original.privacy, copy: copy.path };
  const phrases = phrasesIn(data);
  for (const { path, privacy, phrases: sample = [] } of lines) {
    const edited = fileSharing(sample, phrases);
    if (edited && countsPhrases(path, edited)) return { path, privacy, copy: edited };
  }
  return undefined;
}

/** Paths that 0.5.0 protected: it did not record which collection came from them. */
export const unlinkedPaths = (ledger: string): readonly string[] =>
  protectedLines(ledger)
    .read()
    .flatMap(({ path, files }) => (files ? [] : [path]));
