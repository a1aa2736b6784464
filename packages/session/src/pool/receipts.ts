/** A volunteer's newest receipt from each host, stored as a list. */
import { decodeCbor, encodeCbor, type PeerId } from '@murmuration/base';
import { parseReceipt, type Receipt } from '@murmuration/protocol';
import { newerReceipt } from './credentials.ts';
import type { PoolInit, PoolSummary, VolunteerPorts } from './ports.ts';

export class Receipts {
  readonly #init: PoolInit;
  readonly #ports: VolunteerPorts;
  readonly #byHost = new Map<PeerId, Receipt>();

  constructor(init: PoolInit, ports: VolunteerPorts) {
    this.#init = init;
    this.#ports = ports;
    const stored = ports.load();
    for (const receipt of stored ? (decodeCbor(stored) as Uint8Array[]).map(parseReceipt) : [])
      this.#byHost.set(receipt.host, receipt);
  }

  get totals(): Pick<PoolSummary, 'mergedDeltas' | 'mergedTokens'> {
    const sum = (key: 'deltas' | 'tokens'): number =>
      [...this.#byHost.values()].reduce((total, receipt) => total + receipt[key], 0);
    return { mergedDeltas: sum('deltas'), mergedTokens: sum('tokens') };
  }

  of(host: PeerId): Uint8Array | undefined {
    const receipt = this.#byHost.get(host);
    return receipt && encodeCbor(receipt);
  }

  /** Returns whether it credits new work. */
  take(host: PeerId, bytes: Uint8Array | undefined): boolean {
    const known = { host, volunteer: this.#init.self, deltas: this.#byHost.get(host)?.deltas ?? 0 };
    const receipt = newerReceipt(bytes, known, this.#init, this.#ports.verify);
    if (!receipt) return false;
    this.#byHost.set(host, receipt);
    this.#ports.save(encodeCbor([...this.#byHost.values()].map((each) => encodeCbor(each))));
    return true;
  }
}
