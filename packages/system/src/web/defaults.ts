import { MiB, minute, second } from '@murmuration/base';

/** A request of 2 MiB arrives within this at 0.6 Mbit/s; slower clients are cut off. */
export const requestTimeoutMs: number = 30 * second;
export const headersTimeoutMs: number = 10 * second;
export const connectionsMax = 256;

/** Of a request. A context of 128k tokens is some 600 KB of text. */
export const bodyBytesMax: number = 2 * MiB;

/** Proxies end connections that are silent for a minute. */
export const silenceMs: number = 15 * second;
/** A client that reads nothing loses its answer when so much of it waits. */
export const unreadBytesMax: number = 8 * MiB;

/** How long the last words to clients may take when the server closes. */
export const closingMs: number = second;

/** Browsers ask again after so long whether a page of others may use the server. */
export const preflightSeconds: number = (10 * minute) / second;

/** Of a made key. */
export const keyBytes = 16;
