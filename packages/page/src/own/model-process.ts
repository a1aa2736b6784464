/** Text generation and transcription for the dashboard, in a worker. */
import { totalmem } from 'node:os';
import { MiB, minute } from '@murmuration/base';
import { readWish } from '@murmuration/peer';
import { statusOf } from '@murmuration/run';
import { CliError } from '@murmuration/system/command';
import type { Actions, ChatPiece } from '../actions.ts';
import { createWorker } from './worker.ts';

/** Without any model. */
const processBytes: number = 200 * MiB;
const sampleStaysMs = 1 * minute;

/** What the model writes when nobody has begun a text. */
export interface Sample {
  readonly text: string;
  /** The certified round that the model is of. */
  readonly round: number;
}

/** `chat` and `sample` reject where the machine has no room for another process with the model. */
export interface ModelProcess extends Required<Pick<Actions, 'chat' | 'transcribe'>> {
  /** The same text for a minute. */
  sample(): Promise<Sample>;
  close(): void;
}

export function createModelProcess(store: string): ModelProcess {
  const worker = createWorker(store);

  async function checkRoom(purpose: string): Promise<void> {
    if (worker.isStarted() || (await hasRoom(store))) return;
    throw new CliError(
      `Cannot ${purpose}: there is not enough memory to load a second copy of the model. Free some memory, ` +
        "raise this peer's memory limit, or stop the peer and run `murmur chat`.",
      { code: 'process-failed' },
    );
  }

  async function makeSample(): Promise<Sample> {
    await checkRoom('generate a sample');
    const pieces: ChatPiece[] = [];
    await worker.run({ kind: 'sample' }, { onPiece: (piece) => pieces.push(piece) });
    return { text: pieces.map(({ text }) => text).join(''), round: pieces[0]?.round ?? 0 };
  }

  let sample: { readonly made: Promise<Sample>; readonly sinceMs: number } | undefined;
  return {
    close: worker.close,
    async chat(request, options) {
      await checkRoom('chat');
      await worker.run({ kind: 'chat', ...request }, options);
    },
    async transcribe({ audio, isBase }, options) {
      await checkRoom('transcribe');
      await worker.run(
        { kind: 'transcribe', base64: Buffer.from(audio).toString('base64'), isBase },
        options,
      );
    },
    sample() {
      const nowMs = performance.now();
      if (!sample || nowMs - sample.sinceMs > sampleStaysMs) sample = { made: makeSample(), sinceMs: nowMs };
      return sample.made;
    },
  };
}

/** A model that writes takes less than one that trains. */
export async function hasRoom(store: string): Promise<boolean> {
  const { status, pid } = await statusOf(store);
  const { memory } = (pid !== null && status?.status) || {};
  const { memoryBytesMax = Number.POSITIVE_INFINITY } = readWish(store)?.limits ?? {};
  const neededBytes = Math.max(processBytes, memory?.engine ?? 0);
  // macOS counts as used what it frees when somebody needs it.
  const freeBytes = process.platform === 'darwin' ? totalmem() / 4 : process.availableMemory();
  const allowedBytes = memoryBytesMax - (memory?.engine ?? 0) - (memory?.peer ?? 0);
  return neededBytes < Math.min(freeBytes, allowedBytes);
}
