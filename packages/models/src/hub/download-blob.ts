/**
 * One file into the cache. Each download writes a partial file of its own, named after its process, so two at once need
 * no lock. A partial file whose process has ended is taken over by renaming it.
 */
import { createHash, randomUUID } from 'node:crypto';
import { createReadStream, existsSync, readdirSync, renameSync, statSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { fileSystem, isRunning, removeFile, whenFree } from '@murmuration/system';
import { HubError } from './errors.ts';
import type { Remote, RemoteFile } from './remote.ts';

/** Partial files that this process is writing. */
const writing = new Set<string>();

const sizeOf = (path: string): number => statSync(path, { throwIfNoEntry: false })?.size ?? 0;

/** Partial files of a blob that nobody writes, the longest first. */
function abandonedParts(blob: string): readonly string[] {
  const pattern = new RegExp(`^${basename(blob)}\\.(\\d+)-[\\w-]+\\.incomplete$`);
  return readdirSync(dirname(blob))
    .flatMap((name) => {
      const [path, pid] = [join(dirname(blob), name), Number(pattern.exec(name)?.[1])];
      return pid > 0 && !(pid === process.pid ? writing.has(path) : isRunning(pid)) ? [path] : [];
    })
    .sort((a, b) => sizeOf(b) - sizeOf(a));
}

/** Bytes of a blob that need no download. */
export const presentBytes = (blob: string): number =>
  sizeOf(existsSync(blob) ? blob : (abandonedParts(blob)[0] ?? blob));

function takeOver(blob: string, part: string): void {
  const [longest, ...others] = abandonedParts(blob);
  for (const other of others) removeFile(other);
  try {
    if (longest) renameSync(longest, part);
  } catch {
    // Another process was faster.
  }
}

export interface BlobDownload {
  readonly remote: Remote;
  readonly file: RemoteFile;
  readonly blob: string;
  /** Gets the bytes of this file that are on disk. */
  onBytes(bytes: number): void;
}

/** Completes the partial file, and returns its hash. */
async function complete(part: string, { remote, file, onBytes }: BlobDownload): Promise<string> {
  const hash =
    file.hash.length === 64 ? createHash('sha256') : createHash('sha1').update(`blob ${file.size}\0`);
  const handle = await open(part, 'a');
  try {
    let bytes = 0;
    for await (const chunk of createReadStream(part)) {
      hash.update(chunk);
      bytes += chunk.length;
    }
    for await (const chunk of remote.read(file, bytes, file.size)) {
      await handle.appendFile(chunk);
      hash.update(chunk);
      bytes += chunk.length;
      onBytes(bytes);
    }
    await handle.sync();
    return hash.digest('hex');
  } finally {
    await handle.close();
  }
}

/** Downloads, resumes and verifies a blob. Throws `HubError`; what has arrived stays for the next call. */
export async function downloadBlob(download: BlobDownload): Promise<void> {
  const { file, blob } = download;
  if (existsSync(blob)) return;
  const part = `${blob}.${process.pid}-${randomUUID()}.incomplete`;
  writing.add(part);
  try {
    takeOver(blob, part);
    const isResumed = sizeOf(part) > 0;
    const hash = await complete(part, download);
    // A process in another container cannot see that this one is alive, and may have taken the file.
    const isKept = sizeOf(part) === file.size;
    if (hash === file.hash && isKept && !existsSync(blob))
      return await whenFree(() => fileSystem.rename(part, blob));
    removeFile(part);
    if (isResumed || hash === file.hash) return await downloadBlob(download);
    throw new HubError(
      `${file.name} was damaged in transit: its hash is ${hash}, not ${file.hash}. Run the command again; if this repeats, check your proxy or mirror (HF_ENDPOINT)`,
      { code: 'bad-answer', name: file.name },
    );
  } finally {
    writing.delete(part);
  }
}
