/** Which ZIP files are read as folders. */
import { existsSync, statSync } from 'node:fs';
import { isSlackZip } from '../chats/slack.ts';
import { chatAmong, isWhatsApp } from '../chats/whatsapp.ts';
import { packedRatioMax, probeBytes, unpackedBytesMaxOf } from '../defaults.ts';
import { LeftOut } from '../errors.ts';
import {
  filesBelow,
  inArchive,
  openArchive,
  readPart,
  type ZipFolder,
  type ZipMember,
} from './zip-archive.ts';
import { beginningOf } from './zip-member.ts';

/** As `existsSync`, also within a ZIP. */
export const isPresent = (path: string): boolean => existsSync(path) || inArchive(path) !== undefined;

const documentPart = /^(\[Content_Types\]\.xml|mimetype|word\/document\d*\.xml|META-INF\/container\.xml)$/;

/** A document or a chat export is one file: the attachments of a chat are not its owner's text. */
function isOneFile(members: ReadonlyMap<string, ZipMember>): boolean {
  const names = [...members.keys()];
  if (names.some((name) => documentPart.test(name)) || isSlackZip(names)) return true;
  const name = chatAmong(names) ?? '';
  const chat = members.get(name);
  if (!chat || name === '_chat.txt') return chat !== undefined;
  try {
    return isWhatsApp(beginningOf(chat, probeBytes).toString('utf8', 0, probeBytes), name);
  } catch {
    return /whatsapp/i.test(name);
  }
}

/** Absent for a file that a format reads as a whole. Throws `LeftOut` for a damaged one or a bomb, and the system's errors. */
export function zipFolderAt(archive: string): ZipFolder | undefined {
  if (readPart(archive, 0, 2).toString() !== 'PK') return undefined;
  const root = openArchive(archive);
  const members = new Map(filesBelow(root));
  if (isOneFile(members)) return undefined;
  if (members.values().reduce((sum, { size }) => sum + size, 0) > unpackedBytesMaxOf(statSync(archive).size))
    throw new LeftOut(`decompresses to more than ${packedRatioMax} times its size`);
  return root;
}
