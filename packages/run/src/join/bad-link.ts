import { DigestError, thisRelease } from '@murmuration/base';
import { RunError } from '../errors.ts';

/** What somebody can do about a link that has more in it than this release knows. */
export const ofNewerMurmur: string = ` If a newer version created this link, update murmur (this is ${thisRelease.version}).`;

/** `RunError` `bad-link` with the beginning of what came. */
export const badLink = (expected: string, got: string, hint = ''): RunError =>
  new RunError(`Invalid run link: expected ${expected}, got ${JSON.stringify(got.slice(0, 100))}.${hint}`, {
    code: 'bad-link',
    expected,
    got: got.slice(0, 100),
  });

/** The result of `read`, whose `DigestError` becomes a `bad-link`. */
export function checked<T>(read: () => T, expected: string, got: string): T {
  try {
    return read();
  } catch (error) {
    if (error instanceof DigestError) throw badLink(expected, got);
    throw error;
  }
}
