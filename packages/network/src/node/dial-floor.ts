/**
 * The least time between two dials of an address. It sits in the transports, because requests, DHT walks and libp2p's
 * reconnect queue dial too. A dial that comes too early opens no socket, and fails as the last one did.
 */

import { type Connection, ConnectionClosedError, type Transport } from '@libp2p/interface';
import { backOffFactor, dialFloor, excludedDialMs, type NetworkLimits } from '../defaults.ts';
import { setNewest } from '../set-newest.ts';
import { isAccepted, type NodeEvents } from './acceptance.ts';

interface LastDial {
  readonly atMs: number;
  readonly inRow: number;
  error?: unknown;
  isRefused?: boolean;
}

export class DialFloor {
  readonly #last = new Map<string, LastDial>();
  readonly #limits: NetworkLimits;
  readonly #isExcluded: () => boolean;

  constructor(limits: NetworkLimits, isExcluded: () => boolean = () => false) {
    this.#limits = limits;
    this.#isExcluded = isExcluded;
  }

  guard(transport: Transport, events: NodeEvents): Transport {
    const dial = transport.dial.bind(transport);
    transport.dial = async (address, options): Promise<Connection> => {
      const attempt = this.#begin(address.toString());
      try {
        const connection = await dial(address, options);
        void isAccepted(connection, events).then((accepted) => {
          attempt.isRefused = !accepted;
        });
        return connection;
      } catch (error) {
        attempt.error = error;
        throw error;
      }
    };
    return transport;
  }

  #begin(address: string): LastDial {
    const atMs = performance.now();
    const last = this.#last.get(address);
    if (last && atMs - last.atMs < this.#floorMs(last))
      throw last.error ?? new ConnectionClosedError('the peer has just closed a connection');
    const attempt = { atMs, inRow: last && atMs - last.atMs < dialFloor.rowMs ? last.inRow + 1 : 1 };
    setNewest(this.#last, address, attempt, dialFloor.addressesMax);
    return attempt;
  }

  /** Below `Redial`'s pauses with their jitter, so that the two do not add up. */
  #floorMs({ inRow, isRefused }: LastDial): number {
    if (this.#isExcluded()) return excludedDialMs;
    if (inRow < dialFloor.burst) return 0;
    const { redialFirstMs, redialLongestMs } = this.#limits;
    const ms = Math.min(redialFirstMs * backOffFactor ** (inRow - dialFloor.burst), redialLongestMs / 2);
    return isRefused ? ms : Math.min(ms, dialFloor.failedMs);
  }
}
