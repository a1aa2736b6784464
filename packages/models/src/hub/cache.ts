/** One repository in the cache: https://huggingface.co/docs/huggingface_hub/guides/manage-cache */
import { randomUUID } from 'node:crypto';
import {
  copyFileSync,
  existsSync,
  linkSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { getRepoFolderName, REGEX_COMMIT_HASH } from '@huggingface/hub';
import { whenFreeSync, writeWholeFile } from '@murmuration/system';
import { HubError } from './errors.ts';
import { parseHubName } from './hub-name.ts';
import type { RemoteFile } from './remote.ts';
import { hubSettings } from './settings.ts';

function withFolder(path: string): string {
  mkdirSync(dirname(path), { recursive: true });
  return path;
}

type Linker = (blob: string, link: string, folder: string) => void;

/** Windows allows symbolic links only in developer mode, and exFAT has no links at all. */
const linkers: readonly Linker[] = [
  (blob, link, folder) => symlinkSync(relative(folder, blob), link, 'file'),
  (blob, link) => linkSync(blob, link),
];

export class RepositoryCache {
  readonly #folder: string;

  constructor(cache: string, repository: string) {
    this.#folder = join(cache, getRepoFolderName({ type: 'model', name: repository }));
  }

  /** The commit that a revision had when it was last downloaded. */
  commitOf(revision: string): string | undefined {
    const ref = join(this.#folder, 'refs', revision);
    const commit = existsSync(ref) ? readFileSync(ref, 'utf8').trim() : revision;
    return REGEX_COMMIT_HASH.test(commit) ? commit : undefined;
  }

  setCommit(revision: string, commit: string): void {
    if (this.commitOf(revision) === commit) return;
    const ref = withFolder(join(this.#folder, 'refs', revision));
    writeWholeFile(ref, commit, { temporary: join(this.#folder, `${randomUUID()}.tmp`) });
  }

  snapshot(commit: string): string {
    return join(this.#folder, 'snapshots', commit);
  }

  /** Files of a snapshot, without links whose blobs were deleted. */
  names(commit: string): readonly string[] {
    const folder = this.snapshot(commit);
    return existsSync(folder) ? readdirSync(folder).filter((name) => existsSync(join(folder, name))) : [];
  }

  /** Whether the repository is known to lack a file. */
  lacks(commit: string, name: string): boolean {
    return existsSync(join(this.#folder, '.no_exist', commit, name));
  }

  setLacking(commit: string, name: string): void {
    writeFileSync(withFolder(join(this.#folder, '.no_exist', commit, name)), '');
  }

  pathOf({ commit, name }: RemoteFile): string {
    return join(this.snapshot(commit), name);
  }

  /** Where a file's bytes belong; makes the folder. */
  blobOf({ name, hash }: RemoteFile): string {
    if (/^([0-9a-f]{40}|[0-9a-f]{64})$/.test(hash)) return withFolder(join(this.#folder, 'blobs', hash));
    throw new HubError(`Cannot download ${name}: the hub sent no hash of it. Check HF_ENDPOINT`, {
      code: 'bad-answer',
    });
  }

  /** Puts blobs into their snapshot, in order, without taking more room: as links, or else by moving them. */
  link(files: readonly RemoteFile[], ways: readonly Linker[] = linkers): void {
    for (const [index, file] of files.entries()) {
      const [blob, path] = [this.blobOf(file), withFolder(this.pathOf(file))];
      if (existsSync(path)) continue;
      const temporary = `${blob}.${randomUUID()}.tmp`;
      const isLinked = ways.some((way) => {
        try {
          way(blob, temporary, dirname(path));
          return true;
        } catch {
          return false;
        }
      });
      const isCopied = !isLinked && files.findLastIndex(({ hash }) => hash === file.hash) > index;
      if (isCopied) copyFileSync(blob, temporary);
      whenFreeSync(() => renameSync(isLinked || isCopied ? temporary : blob, path), process.platform);
    }
  }
}

/** The cached folders of `owner/name`, that of `main` first. Any other text has none, so it may come from a stranger. */
export function cachedSnapshots(repository: string): readonly string[] {
  if (parseHubName(repository)?.repository !== repository) return [];
  const cache = new RepositoryCache(hubSettings().cache, repository);
  const [folder, main] = [cache.snapshot(''), cache.commitOf('main')];
  return (existsSync(folder) ? readdirSync(folder) : [])
    .filter((commit) => REGEX_COMMIT_HASH.test(commit))
    .sort((a, b) => Number(b === main) - Number(a === main))
    .map((commit) => cache.snapshot(commit));
}
