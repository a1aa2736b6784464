/**
 * Where peer and trainer meet: a folder for the socket, and one for arrays, which lie in memory where the system shares
 * some. Their names depend on the peer's folder, so that a new life finds and removes what a killed one has left.
 */
import { existsSync, mkdirSync, mkdtempSync, openSync, statfsSync, unlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { nameBlob } from '@murmuration/base';
import { removeTree } from '@murmuration/system';
import { memoryLeftShare, socketPathMax } from './defaults.ts';
import { diskError } from './errors.ts';
import { endLeftProcesses } from './program.ts';

/** Memory as files, on Linux. */
const sharedMemory = '/dev/shm';

const nameOf = (directory: string): string =>
  `murmuration-${nameBlob(new TextEncoder().encode(resolve(directory))).cid.slice(-16)}`;

/** Makes a folder for this user alone, if it is missing. Throws `TrainerError` `disk`, `disk-full`. */
export function makeOwnFolder(path: string): void {
  try {
    mkdirSync(path, { recursive: true, mode: 0o700 });
  } catch (error) {
    throw diskError(error, 'create the folder', path);
  }
}

/** A new folder for nobody else. Throws as `makeOwnFolder`, also where somebody else has one of that name. */
export function makeAnew(path: string): string {
  try {
    removeTree(path);
    mkdirSync(path, { mode: 0o700 });
    return path;
  } catch (error) {
    throw diskError(error, 'create the folder', path);
  }
}

function hasRoom(bytes: number): boolean {
  if (!existsSync(sharedMemory)) return false;
  const { bavail, blocks, bsize } = statfsSync(sharedMemory);
  return bavail * bsize - bytes > memoryLeftShare * blocks * bsize;
}

const memoryFolderOf = (directory: string): string => join(sharedMemory, `${nameOf(directory)}-arrays`);

const diskFolderOf = (directory: string): string => join(directory, 'arrays');

/** Where the socket of a trainer with this folder is. */
export function socketPathOf(directory: string): string {
  const path = join(tmpdir(), nameOf(directory), 'socket');
  return Buffer.byteLength(path) > socketPathMax ? join('/tmp', nameOf(directory), 'socket') : path;
}

/**
 * A new folder for arrays of so many bytes: in shared memory if there is room, else in the trainer's folder. Throws
 * `TrainerError` `disk`, `disk-full`.
 */
export function makeArrayFolder(directory: string, bytes: number): string {
  const inMemory = memoryFolderOf(directory);
  const onDisk = diskFolderOf(directory);
  try {
    removeTree(onDisk);
    if (existsSync(inMemory)) removeTree(inMemory);
    if (hasRoom(bytes)) return makeAnew(inMemory);
  } catch {
    // Whoever has a folder of that name there keeps it.
  }
  makeOwnFolder(directory);
  return makeAnew(onDisk);
}

/** Whether the trainer has announced, before it connected, that it reads quantized weights. */
export const readsQuantized = (directory: string): boolean =>
  existsSync(join(dirname(socketPathOf(directory)), 'quantized'));

/** The array folder if it has room for so many more bytes, else one on disk. Throws `TrainerError` `disk`. */
export function folderWithRoom(folder: string, directory: string, bytes: number): string {
  const onDisk = diskFolderOf(directory);
  return folder === onDisk || hasRoom(bytes) ? folder : makeAnew(onDisk);
}

/** Opens an empty file without a name: in the array folder if that has room for so many bytes, else in the trainer's. */
export function openSpareFile(
  folder: string,
  directory: string,
  bytes: number,
): { readonly descriptor: number; readonly path: string } {
  const path = join(existsSync(folder) && hasRoom(bytes) ? folder : directory, 'spare');
  const descriptor = openSync(path, 'w+', 0o600);
  unlinkSync(path);
  return { descriptor, path };
}

/** A new temporary folder, for a trainer without a peer. Throws `TrainerError` `disk`, `disk-full`. */
export function makeScratchFolder(): string {
  try {
    return mkdtempSync(join(tmpdir(), 'murmuration-trainer-test-'));
  } catch (error) {
    throw diskError(error, 'create a folder in', tmpdir());
  }
}

/** Ends and removes what is left of a trainer with this folder, when the process is gone that it worked for. */
export function removeLeft(directory: string): void {
  const socket = socketPathOf(directory);
  endLeftProcesses(socket);
  for (const folder of [dirname(socket), memoryFolderOf(directory), diskFolderOf(directory)])
    try {
      removeTree(folder);
    } catch {
      // Somebody else has one of that name.
    }
}
