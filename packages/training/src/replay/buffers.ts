/** The replay buffers of absent peers, and their file. It is a cache: what it lacks is drawn again. A checksum detects damage. */
import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { decodeKeptCbor, encodeCbor } from '@murmuration/base';
import type { Form } from '@murmuration/recipe/ingredients';
import { throwIfHeld, whenFreeSync, writeWholeFile } from '@murmuration/system';
import type { TrainingInit } from '../training-init.ts';

export interface ReplayBuffer {
  readonly peer: string;
  readonly form: Form;
  /** All that the peer has contributed. If it contributes again, its facts may have changed. */
  readonly tokens: number;
  readonly bodies: Uint32Array[];
  /** Of the newest model that was asked. */
  round: number;
  /** Whether it has enough, or that model does not know the tag. */
  isClosed?: boolean;
  /** Drawn without a tag, so its samples are those of any peer. */
  isUntagged?: boolean;
  draws: number;
  used: number;
}

interface Stored {
  readonly runId: string;
  readonly buffers: readonly (Omit<ReplayBuffer, 'bodies'> & { readonly bodies: readonly Uint8Array[] })[];
}

type Place = Pick<TrainingInit, 'directory' | 'run' | 'runId'>;

const fileIn = ({ directory }: Pick<Place, 'directory'>): string => join(directory, 'replay-buffers');

const checksumBytes = 32;
const withChecksum = (content: Uint8Array): Buffer =>
  Buffer.concat([hash('sha256', content, 'buffer'), content]);

export function readBuffers(directory: string): {
  readonly runId?: string;
  readonly buffers: readonly ReplayBuffer[];
} {
  try {
    const file = whenFreeSync(() => readFileSync(fileIn({ directory })));
    const content = file.subarray(checksumBytes);
    if (!withChecksum(content).equals(file)) return { buffers: [] };
    const { runId, buffers } = decodeKeptCbor(content) as Stored;
    const tokensOf = (bytes: Uint8Array): Uint32Array => new Uint32Array(new Uint8Array(bytes).buffer);
    return { runId, buffers: buffers.map((each) => ({ ...each, bodies: each.bodies.map(tokensOf) })) };
  } catch (error) {
    throwIfHeld(error, fileIn({ directory }));
    return { buffers: [] };
  }
}

/** Without those that were drawn from a round that an amendment may have abandoned. */
export function loadBuffers({ directory, run: { follows }, runId }: Place): readonly ReplayBuffer[] {
  const saved = readBuffers(directory);
  if (saved.runId === runId) return saved.buffers;
  if (!follows || saved.runId !== follows.run) return [];
  return saved.buffers.filter(({ round }) => round <= (follows.back ?? follows.height - 1));
}

export function saveBuffers(place: Place, buffers: readonly ReplayBuffer[]): void {
  const stored: Stored = {
    runId: place.runId,
    buffers: buffers.map((each) => ({
      ...each,
      bodies: each.bodies.map(({ buffer }) => new Uint8Array(buffer)),
    })),
  };
  writeWholeFile(fileIn(place), withChecksum(encodeCbor(stored)), {
    temporary: `${fileIn(place)}.tmp`,
    mode: 0o600,
  });
}
