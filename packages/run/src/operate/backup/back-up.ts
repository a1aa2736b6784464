import { existsSync, readdirSync, statSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { dirname, join, relative, resolve } from 'node:path';
import { MiB, textSettingsOf } from '@murmuration/base';
import { checkSurvivesUpdate, copyLedger, readStore, type Store } from '@murmuration/store';
import { diskError, removeFile } from '@murmuration/system';
import { noteFile } from '../../audit/note-file.ts';
import { RunError } from '../../errors.ts';
import { linkOf } from '../../join/current-link.ts';
import { formatRunWord } from '../../join/link-word.ts';
import { storedSettings } from '../../run-of.ts';
import { writeWhole } from '../../use/export/whole-folder.ts';
import {
  type BackupFacts,
  backupFormat,
  budgetFiles,
  budgetFolder,
  classSumsFile,
  factsName,
  mayHold,
  policyFile,
  protectedFile,
  sealName,
  smallFiles,
} from './backup-format.ts';
import { checkTarget } from './check-target.ts';
import { isOnlyMember } from './only-member.ts';
import { Seal } from './seal.ts';
import { paddingAfter, tarBlockBytes, tarHeader } from './tar-header.ts';

/** The options of `backUp`. */
export interface BackupOptions {
  /** The data directory. The peer may be running. */
  readonly directory: string;
  /** The backup file to write. */
  readonly file: string;
  /** Backs up only the key and the run link, a few kilobytes. */
  readonly keyOnly?: boolean;
  /** Allows overwriting a backup of the same peer and run; only a full backup may overwrite a full one. */
  readonly replaces?: boolean;
  /** Aborts the operation and removes partial output. */
  readonly signal?: AbortSignal;
}

/** The metadata of a new backup, without the link, which may contain a closed run's secret. */
export interface Backup extends Omit<BackupFacts, 'link'> {
  /** Whether no other member has the model, so that only a full backup can restore it. */
  readonly isOnlyMember: boolean;
  readonly bytes: number;
}

const copiedBytes: number = 1 * MiB;

/** Writes a tar archive with its seal, piece by piece. */
class BackupFile {
  readonly #file: FileHandle;
  readonly #seconds: number;
  readonly #signal: AbortSignal | undefined;
  readonly #seal = new Seal();

  constructor(file: FileHandle, madeMs: number, signal: AbortSignal | undefined) {
    this.#file = file;
    this.#seconds = Math.floor(madeMs / 1_000);
    this.#signal = signal;
  }

  async addText(name: string, text: string): Promise<void> {
    const bytes = new TextEncoder().encode(text);
    await this.#write(tarHeader({ name, size: bytes.length, seconds: this.#seconds }));
    await this.#write(bytes);
    await this.#write(new Uint8Array(paddingAfter(bytes.length)));
  }

  /** Adds a file as long as it is now, if it is there. */
  async addFile(name: string, path: string): Promise<void> {
    await using source = await open(path, 'r').catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'ENOENT') throw error;
      return undefined;
    });
    if (!source) return;
    const { size } = await source.stat();
    await this.#write(tarHeader({ name, size, seconds: this.#seconds }));
    const buffer = new Uint8Array(copiedBytes);
    for (let at = 0; at < size;) {
      const { bytesRead } = await source.read(buffer, 0, Math.min(buffer.length, size - at), at);
      if (bytesRead === 0)
        throw new RunError(
          `Cannot back up ${path}: the file shrank from ${size} to ${at} bytes while it was read. Try again.`,
          { code: 'bad-file', path },
        );
      await this.#write(buffer.subarray(0, bytesRead));
      at += bytesRead;
    }
    await this.#write(new Uint8Array(paddingAfter(size)));
  }

  /** Durable when it resolves. */
  async seal(): Promise<void> {
    await this.addText(sealName, `${this.#seal.close()}\n`);
    await this.#file.writeFile(new Uint8Array(2 * tarBlockBytes));
    await this.#file.sync();
  }

  async #write(bytes: Uint8Array): Promise<void> {
    this.#signal?.throwIfAborted();
    this.#seal.add(bytes);
    await this.#file.writeFile(bytes);
  }
}

async function factsOf(store: Store, keyOnly: boolean): Promise<BackupFacts> {
  const { lastStatus, savedConfig, pastChoices } = await import('@murmuration/peer');
  const { runId = null, identity } = store;
  const { memorize, exclude, set } = savedConfig(store);
  const columns = textSettingsOf(savedConfig(store));
  return {
    kind: keyOnly ? 'key' : 'whole',
    peer: identity.peer,
    runId,
    run: lastStatus(store)?.status.run ?? null,
    round: runId && (store.lastHeight() ?? 0),
    link: runId && keyOnly ? formatRunWord(await linkOf(store)) : null,
    ...(memorize === false && { memorize }),
    ...(exclude && { exclude }),
    ...(set && { set }),
    ...(Object.keys(columns).length > 0 && { columns }),
    ...(keyOnly && runId && { choices: pastChoices(store) }),
    madeMs: Date.now(),
  };
}

/** A peer that goes on elsewhere takes along what was given away of its data. */
async function addBudget(archive: BackupFile, directory: string): Promise<void> {
  const folder = join(directory, budgetFolder);
  const collections = existsSync(folder) ? readdirSync(folder).sort() : [];
  for (const name of collections.flatMap((id) => budgetFiles.map((file) => `${budgetFolder}/${id}/${file}`)))
    if (mayHold(name)) await archive.addFile(name, join(directory, name));
}

/** The files of the newest release, and of the round that a converged run has agreed on. */
async function resultStates(store: Store): Promise<readonly (string | undefined)[]> {
  const { releasesIn, agreedRound } = await import('@murmuration/peer');
  const run = await storedSettings(store);
  if (!run) return [];
  const rounds = [releasesIn(store, run).find(({ isValid }) => isValid)?.height, agreedRound(store, run)];
  return [...new Set(rounds)].map((round) => (round === undefined ? undefined : store.evaluatedState(round)));
}

/** Adds what the peer goes on from, the engine's part first: it may be behind the ledger, but not ahead of it. */
async function addFolder(archive: BackupFile, store: Store, workplace: string): Promise<void> {
  const { copyCheckpoint, copyLastDelta } = await import('@murmuration/engine');
  const { savedConfig } = await import('@murmuration/peer');
  const { directory } = store;
  const copy = join(workplace, 'copy');
  const checkpoint = await copyCheckpoint(join(directory, 'engine'), copy);
  if (checkpoint) await archive.addFile(`engine/${checkpoint}`, copy);
  removeFile(copy);
  await addBudget(archive, directory);
  const hasEveryBlob = savedConfig(store).archive ?? false;
  const files = copyLedger({ directory, target: copy, hasEveryBlob });
  await archive.addFile('ledger.sqlite', copy);
  removeFile(copy);
  const lastDelta = await copyLastDelta(join(directory, 'engine'), copy);
  if (lastDelta) await archive.addFile(`engine/${lastDelta}`, copy);
  removeFile(copy);
  for (const path of [store.bestState()?.path, ...(await resultStates(store))])
    if (path !== undefined) await archive.addFile(relative(directory, path), path);
  for (const name of [...smallFiles, classSumsFile]) await archive.addFile(name, join(directory, name));
  for (const { name } of files) await archive.addFile(name, join(directory, name));
}

/**
 * Backs up a data directory to one file that only its owner can read. The peer may be running. Throws `RunError`
 * `store-exists` if an existing file may not be replaced, `no-folder` if the destination directory is missing,
 * `EngineError` `busy`, `StoreError`, and `PeerError` `forbidden` if the policy forbids backups.
 */
export async function backUp(options: BackupOptions): Promise<Backup> {
  const { directory, keyOnly = false, replaces = false, signal } = options;
  const file = resolve(options.file);
  const { checkWay } = await import('@murmuration/peer');
  checkWay(directory, 'backup');
  checkSurvivesUpdate(file);
  return readStore(directory, async (store) => {
    const facts = await factsOf(store, keyOnly);
    const next = { ...facts, runs: store.lineage().map(({ runId }) => runId) };
    await checkTarget(file, next, replaces);
    await writeWhole(file, async (path) => {
      await using handle = await open(path, 'wx', 0o600);
      const archive = new BackupFile(handle, facts.madeMs, signal);
      await archive.addText(
        factsName,
        `${JSON.stringify({ format: backupFormat, ...facts }, undefined, 2)}\n`,
      );
      await archive.addFile('key', join(directory, 'key'));
      await archive.addFile(protectedFile, join(directory, protectedFile));
      // Whoever is this peer again is to keep to it.
      if (keyOnly) await archive.addFile(policyFile, join(directory, policyFile));
      else await addFolder(archive, store, dirname(path));
      await archive.seal();
      await checkTarget(file, next, replaces);
    }).catch((error: NodeJS.ErrnoException) => {
      // Temporary copies are made beside the backup, so it is that disk, whichever file was being copied.
      const isFull = ['disk-full', 'ENOSPC', 'EDQUOT'].includes(error.code ?? '');
      throw isFull ? diskError({ ...error, code: 'ENOSPC' }, 'write the backup', file) : error;
    });
    const { link: _, ...told } = facts;
    const bytes = statSync(file).size;
    noteFile(directory, 'backup', { path: file });
    return { ...told, isOnlyMember: await isOnlyMember(store), bytes };
  });
}
