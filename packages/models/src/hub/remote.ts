/**
 * The requests to a hub. `@huggingface/hub` makes them through a `fetch` that adds what it lacks: a time limit, tokens
 * of mirrors, and errors with a remedy. Its `downloadFileToCacheDir` is not used: it neither resumes nor verifies, has
 * no progress, prints to stdout, and names snapshots otherwise than Python does.
 */

import { downloadFile, listFiles, modelInfo, REGEX_COMMIT_HASH } from '@huggingface/hub';
import { filesMax } from './defaults.ts';
import { HubError } from './errors.ts';
import type { HubName } from './hub-name.ts';
import { refusalOf, unreachable } from './refusal.ts';
import type { Retries } from './retries.ts';
import type { HubSettings } from './settings.ts';

/** A file of one commit. */
export interface RemoteFile {
  readonly name: string;
  readonly commit: string;
  readonly size: number;
  /** SHA-256 of a large file, Git's SHA-1 of a small one: its name in the cache. */
  readonly hash: string;
}

/** One repository. All methods throw `HubError`. */
export interface Remote {
  commitOf(revision: string): Promise<string>;
  /** The files of the top folder, by name. */
  list(commit: string): Promise<ReadonlyMap<string, RemoteFile>>;
  /** Exactly the bytes from `from` up to `to`. */
  read(file: RemoteFile, from: number, to: number): AsyncIterable<Uint8Array>;
}

/** One use of the library. */
interface Call {
  readonly fetch: typeof fetch;
  /** Whether the last answer was a part of a file: servers may ignore a range. */
  isPartial(): boolean;
  /** Restarts the time limit. */
  touch(): void;
  explain(error: unknown): HubError;
  end(): void;
}

async function beginCall(name: HubName, settings: HubSettings, signal: AbortSignal): Promise<Call> {
  // A cached model does not load the network package. The library sends only GET requests here.
  const { proxiedGet } = await import('@murmuration/network');
  const { endpoint, token, timeoutMs } = settings;
  const controller = new AbortController();
  const timer = setTimeout(
    () => controller.abort(new Error(`no response for ${timeoutMs / 1_000} s`)),
    timeoutMs,
  );
  let status = 0;
  // The library's streams pass on only the message of an error.
  let failure: HubError | undefined;
  return {
    async fetch(url, init) {
      const headers = new Headers(init?.headers);
      if (token && String(url).startsWith(`${endpoint}/`)) headers.set('authorization', `Bearer ${token}`);
      try {
        const response = await proxiedGet(String(url), {
          headers,
          signal: AbortSignal.any([controller.signal, signal]),
        });
        timer.refresh();
        status = response.status;
        if (response.ok) return response;
        failure = refusalOf(response, name, settings);
      } catch (error) {
        failure = unreachable(error, name, settings);
      }
      throw failure;
    },
    isPartial: () => status === 206,
    touch: () => timer.refresh(),
    explain: (error) => failure ?? (error instanceof HubError ? error : unreachable(error, name, settings)),
    end() {
      clearTimeout(timer);
      controller.abort();
    },
  };
}

/** `signal` ends all requests. Without `retries`, each is tried once. */
export function openRemote(
  name: HubName,
  settings: HubSettings,
  signal: AbortSignal,
  retries: Retries | undefined,
): Remote {
  const { endpoint: hubUrl } = settings;
  const repo = { type: 'model', name: name.repository } as const;
  const badAnswer = (what: string): HubError =>
    new HubError(`Cannot download ${repo.name}: ${hubUrl} sent ${what}. Check HF_ENDPOINT`, {
      code: 'bad-answer',
    });

  async function calling<Result>(use: (call: Call) => Promise<Result>): Promise<Result> {
    for (const pausesMs: number[] = []; ;) {
      const call = await beginCall(name, settings, signal);
      try {
        const result = await use(call).finally(call.end);
        if (retries) retries.isReached = true;
        return result;
      } catch (error) {
        if (!retries) throw call.explain(error);
        await retries.after(call.explain(error), pausesMs);
      }
    }
  }

  async function* readOnce(
    { name: path, commit, size, hash }: RemoteFile,
    from: number,
    to: number,
  ): AsyncGenerator<Uint8Array> {
    const call = await beginCall(name, settings, signal);
    try {
      const url = `${hubUrl}/${repo.name}/resolve/${commit}/${encodeURIComponent(path)}`;
      const blob = await downloadFile({
        repo,
        path,
        downloadInfo: { url, size, etag: hash },
        fetch: call.fetch,
      });
      let at: number | undefined;
      for await (const chunk of blob?.slice(from, to).stream() ?? []) {
        call.touch();
        at ??= call.isPartial() ? from : 0;
        const wanted = chunk.subarray(Math.max(0, from - at), to - at);
        at += chunk.length;
        if (wanted.length > 0) yield wanted;
        if (at >= to) return;
      }
      throw new Error(`${path} ended early`);
    } catch (error) {
      throw call.explain(error);
    } finally {
      call.end();
    }
  }

  return {
    commitOf: (revision) =>
      calling(async ({ fetch }) => {
        const { sha } = await modelInfo({
          name: repo.name,
          revision,
          additionalFields: ['sha'],
          hubUrl,
          fetch,
        });
        if (!REGEX_COMMIT_HASH.test(sha)) throw badAnswer('no commit hash');
        return sha;
      }),
    list: (commit) =>
      calling(async ({ fetch }) => {
        const files = new Map<string, RemoteFile>();
        let count = 0;
        for await (const { type, path, size, oid, lfs } of listFiles({
          repo,
          revision: commit,
          hubUrl,
          fetch,
        })) {
          if (++count > filesMax) throw badAnswer(`more than ${filesMax} files`);
          if (type === 'file' && /^\w[^\\/:]*$/.test(path))
            files.set(path, { name: path, commit, size: lfs?.size ?? size, hash: lfs?.oid ?? oid ?? '' });
        }
        return files;
      }),
    async *read(file, from, to) {
      const pausesMs: number[] = [];
      for (let at = from; at < to;)
        try {
          for await (const chunk of readOnce(file, at, to)) {
            at += chunk.length;
            pausesMs.length = 0;
            yield chunk;
          }
        } catch (error) {
          if (!retries || !(error instanceof HubError)) throw error;
          await retries.after(error, pausesMs);
        }
    },
  };
}
