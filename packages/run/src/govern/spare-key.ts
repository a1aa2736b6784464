/**
 * A spare key in a file: text that explains itself to whoever finds it in a drawer, also on paper. Below the key it
 * notes what it has signed.
 */
import { lstatSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Cid, PeerId } from '@murmuration/base';
import { type Opening, parseOpening } from '@murmuration/protocol';
import { identityIn, newKeyText, spareHeading } from '@murmuration/store';
import { flushFolderSync, writeWholeFile } from '@murmuration/system';
import { fromString } from 'uint8arrays/from-string';
import { toString as toText } from 'uint8arrays/to-string';
import { RunError } from '../errors.ts';
import type { Signer } from './signer.ts';

/** The public details of a spare (recovery) key. */
export interface Spare {
  /** The public id, as listed in the run's settings. */
  readonly peer: PeerId;
  /** Whether others on this machine can read the file. */
  readonly isExposed: boolean;
}

/** A key with its explanation has 800 bytes, an opening of 64 members 7 kB; founders reopen a run rarely. */
const fileBytesMax = 1_048_576;
const signedLine = /^signed ([\w-]+)\s*$/gm;
const othersMayRead = 0o077;

const explanation = (peer: PeerId): string => `${spareHeading} of a Murmuration training run
${peer}

If a founder is permanently lost, another founder can recover the run with this key:

  murmur recover --store FOUNDER-DATA-DIRECTORY --spare THIS-FILE

The key cannot train, vote or invite. But its holder and one founder together can
remove other members. Give it to someone whom all founders trust, and keep it off
machines that run a peer. Keep only one copy: two copies could fork the run.
What the key signs is recorded below. Keep those lines with the key.
`;

const badFile = (path: string, problem: string): RunError =>
  new RunError(`${path}: ${problem}`, { code: 'bad-file', file: path });

function write(path: string, text: string): void {
  try {
    writeWholeFile(path, text, { temporary: `${path}.${process.pid}.partial`, mode: 0o600 });
    flushFolderSync(dirname(path));
  } catch (error) {
    throw badFile(
      path,
      `cannot write the spare key file (${(error as Error).message}). ` +
        'It must be writable, because it records what the key signs.',
    );
  }
}

const noSpare = (path: string, problem: string): RunError =>
  badFile(path, `${problem}. Pass a spare key created by \`murmur id --spare\`.`);

function read(path: string): string {
  const file = lstatSync(path, { throwIfNoEntry: false });
  if (!file) throw noSpare(path, 'no such file');
  if (!file.isFile() || file.size > fileBytesMax) throw noSpare(path, 'not a spare key');
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    throw badFile(path, (error as Error).message);
  }
}

/** Reads a spare (recovery) key file, or creates it if missing. Throws `RunError` `bad-file`. */
export function spareIn(path: string): Spare {
  if (lstatSync(path, { throwIfNoEntry: false })) return openSpare(path);
  const key = newKeyText();
  const { peer } = identityIn(key, path);
  write(path, `${explanation(peer)}\n${key}`);
  return { peer, isExposed: false };
}

/** Throws `RunError` `bad-file` for anything but a spare key. */
export function openSpare(path: string): Signer & Spare {
  const text = read(path);
  if (!text.startsWith(spareHeading)) throw noSpare(path, 'not a spare key');
  try {
    const { peer, sign } = identityIn(text, path);
    if (!text.includes(peer)) throw new Error('the key does not match the id in the file');
    const signed = [...text.matchAll(signedLine)].map(
      ([, bytes = '']): Opening => parseOpening(fromString(bytes, 'base64url')),
    );
    return {
      peer,
      isSpare: true,
      isExposed: process.platform !== 'win32' && (lstatSync(path).mode & othersMayRead) !== 0,
      sign,
      earlier: ({ opened }) => signed.findLast((opening) => opening.opened === opened),
      note: (_, unsigned) => write(path, `${text.trimEnd()}\nsigned ${toText(unsigned, 'base64url')}\n`),
    };
  } catch (error) {
    throw badFile(path, `the spare key is damaged (${(error as Error).message}). Restore the original file.`);
  }
}

/** A spare key amends each run with one founder only, who signs once. Durable when it returns. Throws `RunError` `bad-file`. */
export function noteSuccessor(path: string, runId: Cid, founder: PeerId): void {
  const text = read(path);
  const [, earlier] = new RegExp(`^amended ${runId} with (\\w+)`, 'm').exec(text) ?? [];
  if (earlier === undefined) write(path, `${text.trimEnd()}\namended ${runId} with ${founder}\n`);
  else if (earlier !== founder)
    throw badFile(
      path,
      `the spare key has already signed an amendment of this run with ${earlier}. Start this peer to follow that one.`,
    );
}
