/** The speech model of a data directory, whose peer may be running. */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { decodeAudio } from '@murmuration/datasets';
import type { Checkpoint } from '@murmuration/models';
import type { StateChoice } from '@murmuration/peer';
import { removeTree } from '@murmuration/system';
import { createTranscriber, type Segment, type Transcriber } from '@murmuration/training';
import { generationThreads } from '../../chat/chosen-model.ts';
import { badOption } from '../../errors.ts';
import { openCommonModel } from '../open-model.ts';

export interface Transcript {
  readonly round: number;
  readonly seconds: number;
  readonly segments: readonly Segment[];
}

export interface TranscribeOptions {
  /** The model before training instead of the newest. */
  readonly isBase?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
  onSegment?(segment: Segment): unknown;
}

/** It holds one model at a time, so calls must not overlap. */
export interface SpeechModel {
  readonly name: string;
  readonly language: string;
  transcriber(isBase?: boolean): Promise<Transcriber & { readonly round: number }>;
  /** Of a file, or of its bytes. Throws as `decodeAudio`. */
  transcribe(recording: string | Uint8Array, options?: TranscribeOptions): Promise<Transcript>;
  close(): Promise<void>;
}

/** ffmpeg must seek in an M4A file, so it cannot read one from a pipe. */
async function* decodeBytes(bytes: Uint8Array): AsyncGenerator<Float32Array> {
  const folder = mkdtempSync(join(tmpdir(), 'murmur-audio-'));
  try {
    writeFileSync(join(folder, 'recording'), bytes);
    yield* decodeAudio(join(folder, 'recording'));
  } finally {
    removeTree(folder);
  }
}

/** Throws as `openCommonModel`, and `RunError` `bad-option` for another model. */
export async function openSpeechModel(
  directory: string,
  {
    threads = generationThreads(),
    best,
    round,
    personal,
  }: StateChoice & { readonly threads?: number | undefined } = {},
): Promise<SpeechModel> {
  const common = await openCommonModel(directory, { best, round, personal });
  const { data, name } = common.run;
  if (data.kind !== 'speech') {
    common.close();
    throw badOption(`Cannot transcribe: ${directory} has no speech model.`);
  }
  const init = { marks: data.marks, tokenizer: common.tokenizer, threads };
  let loaded: (Transcriber & { readonly round: number; readonly key: string }) | undefined;
  const transcriber: SpeechModel['transcriber'] = async (isBase = false) => {
    const state = isBase ? common.base() : common.newest();
    // An amendment reuses the numbers of the rounds that it abandons.
    const key = `${isBase} ${state.height} ${state.stateRoot}`;
    if (loaded?.key === key) return loaded;
    await loaded?.close();
    loaded = undefined;
    const checkpoint = state.checkpoint({ adapters: 'merged' }) as Checkpoint;
    loaded = { ...(await createTranscriber(checkpoint, init)), round: state.height, key };
    return loaded;
  };
  return {
    name,
    language: data.language,
    transcriber,
    async transcribe(recording, { isBase, signal, onSegment } = {}) {
      const { transcribe, round } = await transcriber(isBase);
      const segments: Segment[] = [];
      const take = (segment: Segment): unknown => segments.push(segment) && onSegment?.(segment);
      const audio = typeof recording === 'string' ? decodeAudio(recording) : decodeBytes(recording);
      return { round, seconds: await transcribe(audio, take, signal), segments };
    },
    async close() {
      await loaded?.close();
      common.close();
    },
  };
}
