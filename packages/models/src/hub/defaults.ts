import { KiB, minute, second } from '@murmuration/base';

/** Silence after which a request fails. Python waits 10 s, which mirrors that first fetch a file often exceed. */
export const timeoutMs: number = 30 * second;

/** The same where the cache has a usable copy, so that a dead network costs little. */
export const cachedTimeoutMs: number = 2 * second;

/** Tries of a request in a row that bring no new byte: a minute of pauses. */
export const triesMax = 8;

/** All their pauses together, where the hub asks for longer ones: two of its rate limits' windows. */
export const pausesMaxMs: number = 10 * minute;

/** Pause before the next try; it doubles each time. */
export const retryMs: number = 0.5 * second;

/** First request for a header: that of a safetensors file with 500 tensors. */
export const headerBytes: number = 64 * KiB;

/** Entries of a repository's top folder that are read; the largest models have some hundred. */
export const filesMax = 10_000;

/** Files that are requested at a time; `snapshot_download` in Python takes as many. */
export const parallelFiles = 8;

/** GGUF files that are taken unless one is named: runs keep 8 bits, and Q4_K_M is llama.cpp's default. */
export const quantizations: readonly string[] = ['Q8_0', 'Q4_K_M'];
