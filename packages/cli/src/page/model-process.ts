/**
 * The newest model in a process of its own, `murmur serve`: writing keeps a processor busy, and the peer that serves the
 * page must answer the others. It ends when nobody has asked for a while.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { totalmem } from 'node:os';
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import type { ReadableStream } from 'node:stream/web';
import { MiB, minute } from '@murmuration/base';
import { readWish } from '@murmuration/peer';
import { statusOf } from '@murmuration/run';
import { makeKey } from '@murmuration/web';
import { entryFile } from '../entry-file.ts';
import { CliError } from '../errors.ts';

const idleMs = 5 * minute;
const tokensMax = 200;
/** Without any model. */
const processBytes: number = 200 * MiB;
const sampleStaysMs = 1 * minute;

interface Served {
  readonly process: ChildProcess;
  readonly url: string;
}

/** What the model writes when nobody has begun a text. */
export interface Sample {
  readonly text: string;
  /** The certified round that the model is of. */
  readonly round: number;
}

export interface ModelProcess {
  write(prompt: string, options: { readonly signal: AbortSignal; onText(text: string): void }): Promise<void>;
  /** The same text for a minute. Rejects where the machine has no room for another process with the model. */
  sample(): Promise<Sample>;
  close(): void;
}

/** A part of an answer, and the model that wrote it, by its name and round. */
interface Piece {
  readonly text: string;
  readonly model: string;
}

/** Resolves with the first line that the process prints, which says where it listens. */
async function begin(store: string, key: string): Promise<Served> {
  const child = spawn(
    process.execPath,
    [entryFile, 'serve', '--store', store, '--listen', '127.0.0.1:0', '--json', '--while-stdin-open'],
    { stdio: ['pipe', 'pipe', 'pipe'], env: { ...process.env, MURMUR_KEY: key } },
  );
  let problem = '';
  child.stderr.on('data', (text: Buffer) => {
    problem = `${problem}${text}`.slice(-2_000);
  });
  for await (const line of createInterface({ input: child.stdout })) {
    child.stdout.resume();
    return { process: child, url: (JSON.parse(line) as { readonly url: string }).url };
  }
  throw new CliError(
    problem.replace(/^murmur: /, '').trim() ||
      'Cannot load the model: `murmur serve` exited without a message.',
    {
      code: 'process-failed',
    },
  );
}

export function createModelProcess(store: string): ModelProcess {
  const key = makeKey();
  let served: Promise<Served> | undefined;
  let idle: NodeJS.Timeout | undefined;

  function close(): void {
    clearTimeout(idle);
    served?.then(({ process }) => process.kill()).catch(() => undefined);
    served = undefined;
  }

  function open(): Promise<Served> {
    const opened = served ?? begin(store, key);
    served = opened;
    opened.then(
      ({ process }) =>
        process.once('exit', () => {
          if (served === opened) served = undefined;
        }),
      () => {
        served = undefined;
      },
    );
    return opened;
  }

  async function* answerTo(prompt: string, signal?: AbortSignal): AsyncGenerator<Piece> {
    clearTimeout(idle);
    const { url } = await open();
    try {
      const answer = await fetch(`${url}/completions`, {
        method: 'POST',
        headers: { authorization: `Bearer ${key}` },
        body: JSON.stringify({ prompt, max_tokens: tokensMax, temperature: 0.8, stream: true }),
        ...(signal && { signal }),
      });
      if (!answer.ok || !answer.body) throw await refusalOf(answer);
      const input = Readable.fromWeb(answer.body as ReadableStream);
      for await (const line of createInterface({ input })) {
        const piece = pieceOf(line);
        if (piece) yield piece;
      }
    } finally {
      idle = setTimeout(close, idleMs).unref();
    }
  }

  async function makeSample(): Promise<Sample> {
    if (!served && !(await hasRoom(store)))
      throw new CliError(
        'Cannot generate a sample: there is not enough memory to load a second copy of the model.',
        {
          code: 'process-failed',
        },
      );
    const pieces: Piece[] = [];
    for await (const piece of answerTo('')) pieces.push(piece);
    return {
      text: pieces.map(({ text }) => text).join(''),
      round: Number(/@round-(\d+)$/.exec(pieces.at(-1)?.model ?? '')?.[1] ?? 0),
    };
  }

  let sample: { readonly made: Promise<Sample>; readonly sinceMs: number } | undefined;
  return {
    close,
    async write(prompt, { signal, onText }) {
      for await (const { text } of answerTo(prompt, signal)) onText(text);
    },
    sample() {
      const nowMs = performance.now();
      if (!sample || nowMs - sample.sinceMs > sampleStaysMs) sample = { made: makeSample(), sinceMs: nowMs };
      return sample.made;
    },
  };
}

/** A model that writes takes less than one that trains. */
async function hasRoom(store: string): Promise<boolean> {
  const { status } = await statusOf(store);
  const { memory } = status?.status ?? {};
  const { memoryBytesMax = Number.POSITIVE_INFINITY } = readWish(store)?.limits ?? {};
  const neededBytes = Math.max(processBytes, memory?.engine ?? 0);
  // macOS counts as used what it frees when somebody needs it.
  const freeBytes = process.platform === 'darwin' ? totalmem() / 4 : process.availableMemory();
  const allowedBytes = memoryBytesMax - (memory?.engine ?? 0) - (memory?.peer ?? 0);
  return neededBytes < Math.min(freeBytes, allowedBytes);
}

async function refusalOf(answer: Response): Promise<CliError> {
  const { error } = (await answer.json()) as { readonly error: { readonly message: string } };
  return new CliError(error.message, { code: 'process-failed' });
}

function pieceOf(line: string): Piece | undefined {
  if (!line.startsWith('data: {')) return undefined;
  const { choices, model = '' } = JSON.parse(line.slice(6)) as {
    readonly choices?: readonly { readonly text?: string }[];
    readonly model?: string;
  };
  const text = choices?.[0]?.text;
  return text ? { text, model } : undefined;
}
