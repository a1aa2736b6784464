import { existsSync, readdirSync, renameSync, rmdirSync, statSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { checkSurvivesUpdate, openStore, readStore } from '@murmuration/store';
import { flushFile, flushFolder, makeFolder, removeTree, whenFree } from '@murmuration/system';
import { RunError } from '../../errors.ts';
import { saveChoices } from '../../save-choices.ts';
import type { BackupFacts } from './backup-format.ts';
import { BackupReader } from './backup-reader.ts';
import { missingFolders } from './missing-folders.ts';
import { isOnlyMember } from './only-member.ts';

/** The options of `restore`. */
export interface RestoreOptions {
  /** A backup, as `backUp` writes it. */
  readonly file: string;
  /** A folder that does not exist yet, or is empty. */
  readonly directory: string;
  /** Aborts the operation and removes partial output. */
  readonly signal?: AbortSignal;
}

/** Where files wait until all have come. */
const workplaceName = '.murmur-restoring';
/** What the root of a disk has. */
const ofSystems: readonly string[] = ['lost+found', '.DS_Store'];

function checkPlace(directory: string): void {
  const found = statSync(directory, { throwIfNoEntry: false });
  const [first] = found?.isDirectory()
    ? readdirSync(directory).filter((name) => name !== workplaceName && !ofSystems.includes(name))
    : [];
  if (found && (!found.isDirectory() || first !== undefined))
    throw new RunError(
      `Cannot restore into ${directory}: it ` +
        `${first === undefined ? 'is a file' : 'is not empty'}. Choose a new or empty directory.`,
      { code: 'store-exists', path: directory },
    );
}

async function unpack(reader: BackupReader, workplace: string): Promise<void> {
  for (let entry = await reader.next(); entry; entry = await reader.next()) {
    const path = join(workplace, entry.name);
    makeFolder(dirname(path), 0o700);
    const file = await open(path, 'wx', 0o600);
    try {
      await reader.contents(entry, (piece) => file.writeFile(piece));
    } finally {
      await file.close();
    }
    // Whoever reads a blob compares it with its name; there may be very many.
    if (!entry.name.startsWith('blobs/')) await flushFile(path);
  }
}

/** The ledger last: without it nobody takes the folder for that of a peer. */
async function moveUp(workplace: string, directory: string): Promise<void> {
  const names = readdirSync(workplace).filter((name) => name !== 'ledger.sqlite');
  if (existsSync(join(workplace, 'ledger.sqlite'))) names.push('ledger.sqlite');
  for (const name of names) await whenFree(() => renameSync(join(workplace, name), join(directory, name)));
  await flushFolder(directory);
}

/** The metadata of a restored backup. */
export interface Restored extends BackupFacts {
  /** For a full backup: whether the peer was the only member, so that only non-members can have later rounds. */
  readonly isOnlyMember: boolean;
}

/**
 * Restores a backup into a data directory. The restored peer gets a new vote key, and must not run at the same time as
 * the original. Throws `RunError` `store-exists` if the directory is not empty, and `bad-file` for an invalid or
 * incomplete backup; no files are left behind.
 */
export async function restore({ file, directory, signal }: RestoreOptions): Promise<Restored> {
  const place = resolve(directory);
  checkSurvivesUpdate(place);
  checkPlace(place);
  await using handle = await open(file, 'r');
  const missing = missingFolders(place);
  const workplace = join(place, workplaceName);
  try {
    const reader = new BackupReader(file, handle, signal);
    const facts = await reader.facts();
    makeFolder(place, 0o700);
    removeTree(workplace);
    makeFolder(workplace, 0o700);
    await unpack(reader, workplace);
    if (facts.kind === 'key') await saveChoices(workplace, facts);
    const isAlone = facts.kind === 'whole' && (await readStore(workplace, isOnlyMember));
    if (facts.kind === 'whole' || facts.runId) await completeRecords(workplace, facts, isAlone);
    const { noteRestored } = await import('@murmuration/peer');
    noteRestored(workplace);
    checkPlace(place);
    await moveUp(workplace, place);
    removeTree(workplace);
    return { ...facts, isOnlyMember: isAlone };
  } catch (error) {
    removeTree(workplace);
    for (const folder of missing)
      if (existsSync(folder) && readdirSync(folder).length === 0) rmdirSync(folder);
    throw error;
  }
}

/** A backup may have an earlier format. The original may have made further choices, and certified further rounds, after the backup. */
async function completeRecords(
  directory: string,
  { kind, choices }: BackupFacts,
  isAlone: boolean,
): Promise<void> {
  const { noteBackup, recordChoices, upgrade } = await import('@murmuration/peer');
  using store = openStore({ directory });
  upgrade(store);
  if (kind === 'key') recordChoices(store, { ...choices, unknown: 0 });
  else if (isAlone) noteBackup(store);
}
