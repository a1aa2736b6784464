import { probeBytes } from '../defaults.ts';
import { isLetter } from '../formats/mail.ts';
import { inArchive, readPart } from './zip-archive.ts';
import { beginningOf } from './zip-member.ts';

/** Whether a file, also one in a ZIP, begins like mail. A mailbox is often too large for a survey to read. */
export function isMail(path: string): boolean {
  const member = inArchive(path);
  try {
    return isLetter(
      member && 'crc' in member
        ? beginningOf(member, probeBytes).subarray(0, probeBytes)
        : readPart(path, 0, probeBytes),
    );
  } catch {
    return false; // The reader reports why.
  }
}
