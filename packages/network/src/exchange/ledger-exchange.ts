/**
 * `/murmuration/ledger/1` on the wire: one length-prefixed request, one length-prefixed answer, both canonical
 * dag-cbor. Request: `{ run, from, count, bytes }`. Answer: `{ entries: [[height, bytes], …] }`, contiguous from
 * `from`, possibly empty; or `{ refused: 'other-run' }`. For somebody who does not begin at genesis: `{ run, state }`
 * with a height, answered by `{ state }`: the bytes of the ledger state after that height's block, or null.
 * With `epochs`, a place among the ends of epochs, the answer is `{ epochs: [bytes, …], height }` instead: those from
 * that place on, as far as they fit, which lead to the block of that height. Peers without them answer `{ state }`.
 */
import { type Cid, encodeCbor, type PeerId, second } from '@murmuration/base';
import type { Conduct } from '../connections/conduct.ts';
import {
  answerOverheadBytesMax,
  answerSeconds,
  ledgerProtocol,
  type NetworkLimits,
  rangeBytesMax,
} from '../defaults.ts';
import { NetworkError, reasonOf } from '../errors.ts';
import { createLog, shortName } from '../log.ts';
import { ask, decodeObject, type RunComponents } from '../streams/ask.ts';
import type { RequestProtocol } from '../streams/serve.ts';
import type { AnswerSize } from './answer-size.ts';

const log = createLog('network:ledger');

/** What others may read of the ledger. */
export interface LedgerSource {
  entries(
    fromHeight: number,
    countMax: number,
    bytesMax: number,
    /** Entries of this recovery instead of the ledger's. */
    opening?: Cid,
  ): readonly { readonly height: number; readonly bytes: Uint8Array }[];
  /** What the ledger says after the block of a height, for those who begin there; absent: never kept. */
  state?(height: number): Uint8Array | undefined;
  /** The ends of epochs from a place on, and the height of the recent block that they lead to. */
  epochs?(from: number): { readonly height: number; readonly steps: Iterable<Uint8Array> } | undefined;
}

export interface EpochsPage {
  readonly height: number;
  readonly steps: readonly Uint8Array[];
}

/** One block of the ledger, as stored. */
export interface Entry {
  readonly height: number;
  readonly bytes: Uint8Array;
}

interface Range {
  readonly run: string;
  readonly from: number;
  readonly count: number;
  readonly bytes: number;
  /** The recovery whose entries are asked for, instead of the ledger's. */
  readonly opening?: Cid;
}

const isCount = (value: unknown): value is number =>
  typeof value === 'number' && Number.isSafeInteger(value) && value >= 0;

/** Reads a request; `NetworkError` `bad-message` on anything else. */
export function decodeRange(request: Uint8Array): Range {
  const { run, from, count, bytes, opening } = decodeObject(request, 'ledger request');
  const isNamed = opening === undefined || typeof opening === 'string';
  if (typeof run !== 'string' || !isCount(from) || !isCount(count) || !isCount(bytes) || !isNamed)
    throw new NetworkError('ledger request: expected run, from, count and bytes', { code: 'bad-message' });
  return { run, from, count, bytes, ...(opening !== undefined && { opening: opening as Cid }) };
}

/** The height of a request for a ledger state; `undefined` if it asks for entries. `NetworkError` `bad-message`. */
function decodeStateRequest(
  request: Uint8Array,
): { readonly run: string; readonly state: number; readonly epochs?: number } | undefined {
  const { run, state, epochs } = decodeObject(request, 'ledger request');
  if (state === undefined) return undefined;
  if (typeof run !== 'string' || !isCount(state))
    throw new NetworkError('ledger request: expected run and state', { code: 'bad-message' });
  return { run, state, ...(isCount(epochs) && { epochs }) };
}

/** Reads the answer to it. `NetworkError` `bad-message`. */
export function decodeState(answer: Uint8Array): Uint8Array | undefined {
  const { state, refused } = decodeObject(answer, 'ledger answer');
  if (refused === 'other-run' || state === null) return undefined;
  if (!(state instanceof Uint8Array))
    throw new NetworkError('ledger answer: expected the bytes of a state', { code: 'bad-message' });
  return state;
}

/**
 * Reads an answer: exactly the heights from, from + 1, …, at most `countMax`. `NetworkError` `bad-message` otherwise.
 */
export function decodeEntries(answer: Uint8Array, from: number, countMax: number): Entry[] {
  const { entries, refused } = decodeObject(answer, 'ledger answer');
  if (refused === 'other-run')
    throw new NetworkError('ledger answer: the peer follows another run', { code: 'unavailable', refused });
  if (!Array.isArray(entries) || entries.length > countMax)
    throw new NetworkError(`ledger answer: expected at most ${countMax} entries`, { code: 'bad-message' });
  return entries.map((entry: unknown, index) => {
    const [height, bytes] = Array.isArray(entry) ? (entry as unknown[]) : [];
    if (height !== from + index || !(bytes instanceof Uint8Array))
      throw new NetworkError(
        `ledger answer: expected height ${from + index} and bytes, got ${String(height)}`,
        { code: 'bad-message' },
      );
    return { height, bytes };
  });
}

const wishOf = (wish: { readonly state: number } | Range): string =>
  'state' in wish
    ? `requests the state after ${wish.state}`
    : `requests ${wish.count} entries from ${wish.from}`;

/** The answering side of `/murmuration/ledger/1`; `wait` slows down a peer that has used up its budget. */
export function createLedgerProtocol(
  runId: Cid,
  ledger: LedgerSource,
  conduct: Conduct,
  limits: NetworkLimits,
  wait: (ms: number) => Promise<void>,
): RequestProtocol {
  const collect = (range: Range): [number, Uint8Array][] => {
    const countMax = Math.min(range.count, limits.entriesMax);
    const bytesMax = Math.min(range.bytes, limits.entriesBytesMax);
    const collected: [number, Uint8Array][] = [];
    let length = 0;
    for (const { height, bytes } of ledger.entries(range.from, countMax, bytesMax, range.opening)) {
      length += bytes.length;
      if (collected.length >= countMax || length > bytesMax || height !== range.from + collected.length)
        break;
      collected.push([height, bytes]);
    }
    return collected;
  };
  const epochsFrom = (place: number | undefined): unknown => {
    const offer = place === undefined ? undefined : ledger.epochs?.(place);
    if (!offer) return undefined;
    const epochs: Uint8Array[] = [];
    let length = 0;
    for (const step of offer.steps) {
      length += step.length;
      if (epochs.length >= limits.entriesMax || length > limits.entriesBytesMax) break;
      epochs.push(step);
    }
    return { epochs, height: offer.height };
  };
  return {
    requestBytesMax: rangeBytesMax,
    backlogBytesMax: 4 * rangeBytesMax,
    async respond(peer, request) {
      const state = decodeStateRequest(request);
      const range = state ?? decodeRange(request);
      const found = (): unknown =>
        state
          ? (epochsFrom(state.epochs) ?? { state: ledger.state?.(state.state) ?? null })
          : { entries: collect(range as Range) };
      const answer = encodeCbor(range.run === runId ? found() : { refused: 'other-run' });
      log(() => `${shortName(peer)} ${wishOf(state ?? range)}: ${answer.length} bytes`);
      await wait(conduct.spend(peer, answer.length));
      return answer;
    },
  };
}

function askLedger<Answer>(
  peer: PeerId,
  wish: object,
  read: (answer: Uint8Array) => Answer,
  components: RunComponents,
): Promise<Answer> {
  const { runId: run, limits, signal } = components;
  const answerMax = limits.entriesBytesMax + answerOverheadBytesMax;
  return ask(
    { protocol: ledgerProtocol, request: { run, ...wish }, answerMax, peer, signal },
    read,
    components,
  );
}

export interface FetchEntriesInit {
  readonly peer: PeerId;
  readonly from: number;
  readonly countMax?: number | undefined;
  readonly opening?: Cid | undefined;
  /** Sizes the answer to the line; absent: as much as one answer holds. */
  readonly size?: AnswerSize | undefined;
}

/** Ledger entries from one peer. `NetworkError` `unavailable` | `bad-message` | `timeout` | `aborted`. */
export async function fetchEntries(
  { size, ...init }: FetchEntriesInit,
  components: RunComponents,
): Promise<Entry[]> {
  const { limits } = components;
  const countMax = Math.min(init.countMax ?? Number.POSITIVE_INFINITY, limits.entriesMax);
  const bytesMax = size?.bytes ?? limits.entriesBytesMax;
  const wish = {
    from: init.from,
    count: countMax,
    bytes: bytesMax,
    ...(init.opening && { opening: init.opening }),
  };
  const askedMs = performance.now();
  const { entries, bytes } = await askLedger(
    init.peer,
    wish,
    (answer) => ({ entries: decodeEntries(answer, init.from, countMax), bytes: answer.length }),
    components,
  ).catch((error: unknown) => {
    if (performance.now() - askedMs > answerSeconds * second) size?.halve();
    log(() => `${shortName(init.peer)} sent no entries from ${init.from}: ${reasonOf(error)}`);
    throw error;
  });
  const tookMs = performance.now() - askedMs;
  log(
    () =>
      `${shortName(init.peer)} sent ${entries.length} entries from ${init.from}, ${bytes} bytes, ${Math.round(tookMs)} ms`,
  );
  size?.note(bytes, tookMs / second);
  // One entry alone may be longer than what we asked for.
  const isCut = entries.length === 0 && bytesMax < limits.entriesBytesMax;
  return isCut ? fetchEntries(init, components) : entries;
}

/** The ledger state after a height's block from one peer. Rejects like `fetchEntries`. */
export const fetchState = (
  peer: PeerId,
  height: number,
  components: RunComponents,
): Promise<Uint8Array | undefined> => askLedger(peer, { state: height }, decodeState, components);

function decodeEpochs(answer: Uint8Array): EpochsPage | undefined {
  const { epochs, height } = decodeObject(answer, 'ledger answer');
  if (epochs === undefined) return undefined;
  if (!isCount(height) || !Array.isArray(epochs) || !epochs.every((step) => step instanceof Uint8Array))
    throw new NetworkError('ledger answer: expected a height and the ends of membership epochs', {
      code: 'bad-message',
    });
  return { height, steps: epochs };
}

/** Rejects like `fetchEntries`. */
export const fetchEpochs = (
  peer: PeerId,
  from: number,
  components: RunComponents,
): Promise<EpochsPage | undefined> => askLedger(peer, { state: 0, epochs: from }, decodeEpochs, components);
