import { KiB, MiB } from '@murmuration/base';

/** How far a sentence may reach on each side of a credential. In a longer one, the text beside the credential stays. */
export const sentenceBytesMax: number = KiB;

/** Text on the other side of a border between two chunks that is searched too: more than a private key takes. */
export const overlapBytes: number = 16 * KiB;

/** Text that waits for the end of a comment, a code block or a table. */
export const heldBytesMax: number = 16 * MiB;

/** A file with a name such as `passwords.txt` is about passwords, and no list of them, with this share of sentences. */
export const proseShareMin = 0.5;
