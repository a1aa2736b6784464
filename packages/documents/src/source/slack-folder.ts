/** The folder of a Slack export is read as one file: a conversation may span days, and one speaker is learned in all. */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { MiB } from '@murmuration/base';
import { isSlackDay, slackUsers } from '../chats/slack.ts';
import { unpackedBytesMax } from '../defaults.ts';
import { decodeText } from '../encodings/decode-text.ts';
import { LeftOut } from '../errors.ts';

export interface SlackFolder {
  readonly path: string;
  /** Within it, with `/`: the users and the days. */
  readonly names: readonly string[];
  /** Of all of them together, and of the newest. */
  readonly size: number;
  readonly modifiedMs: number;
}

const isExport = (folder: string): boolean =>
  [slackUsers, 'channels.json'].every((name) => existsSync(join(folder, name)));

const daysIn = (folder: string): readonly string[] => readdirSync(folder).filter(isSlackDay).sort();

function namesIn(path: string, mayBeChannel: boolean): readonly string[] {
  if (isExport(path))
    return readdirSync(path, { withFileTypes: true })
      .flatMap((entry) => (entry.isDirectory() ? [entry.name] : []))
      .sort()
      .flatMap((channel) => daysIn(join(path, channel)).map((day) => `${channel}/${day}`))
      .concat(slackUsers);
  return mayBeChannel && isExport(join(path, '..')) ? [...daysIn(path), `../${slackUsers}`] : [];
}

/** Absent for other folders. `mayBeChannel`: one channel of an export counts, too. */
export function slackFolderAt(
  path: string,
  mayBeChannel: boolean,
  selects: (day: string) => boolean = () => true,
): SlackFolder | undefined {
  const names = namesIn(path, mayBeChannel);
  if (!names.some(isSlackDay)) return undefined;
  const selected = names.filter((name) => !isSlackDay(name) || selects(name));
  const stats = selected.map((name) => statSync(join(path, name)));
  return {
    path,
    names: selected,
    size: stats.reduce((sum, { size }) => sum + size, 0),
    modifiedMs: stats.reduce((newest, { mtimeMs }) => Math.max(newest, mtimeMs), 0),
  };
}

/** Whether a file in such a folder is the export's own, and no attachment. */
export const isOfExport = (name: string): boolean =>
  isSlackDay(name) ||
  /^(users|org_users|channels|groups|dms|mpims|canvases|lists|integration_logs|file_conversations|huddle_transcripts)\.json$/.test(
    name,
  );

/** The texts by their names. Throws `LeftOut` for too much, and the signal's reason. */
export async function readSlackFolder(
  { path, names, size }: SlackFolder,
  signal?: AbortSignal,
): Promise<ReadonlyMap<string, string>> {
  if (size > unpackedBytesMax)
    throw new LeftOut(
      `a Slack export of more than ${unpackedBytesMax / MiB} MiB: pass its channel folders instead`,
    );
  const files = new Map<string, string>();
  for (const name of names) {
    signal?.throwIfAborted();
    files.set(name, (await decodeText(await readFile(join(path, name)))).toString());
  }
  return files;
}
