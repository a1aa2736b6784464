/** R707: What a host remembers of its volunteers. Only the totals are stored: each volunteer brings its receipt back. */
import { decodeCbor, encodeCbor, originOf, type PeerId } from '@murmuration/base';
import { keepAtMost, signReceipt } from '@murmuration/protocol';
import { addTokens } from './add-tokens.ts';
import { invitedUntil, newerReceipt } from './credentials.ts';
import { accountsMax } from './defaults.ts';
import type { RequestOf } from './messages.ts';
import type { HostPorts, PooledDelta, PoolInit, PoolSummary } from './ports.ts';
import type { Register } from './register.ts';

type Totals = Pick<PoolSummary, 'mergedDeltas' | 'mergedTokens'>;

interface Account {
  credit: { readonly round: number; readonly deltas: number; readonly tokens: number };
  /** Signed when it is first asked for, so that a block does not wait for a thousand signatures. */
  receipt: Uint8Array | undefined;
  invitedUntil: number;
  /** The height at which its signatures were last checked. */
  checkedAt: number;
  /** Of its newest offer. */
  baseHeight: number;
}

export class Accounts {
  readonly #init: PoolInit;
  readonly #ports: HostPorts;
  readonly #register: Pick<Register, 'recover'>;
  /** The least recently used first. */
  readonly #accounts = new Map<PeerId, Account>();
  #totals: Totals;

  constructor(init: PoolInit, ports: HostPorts, register: Pick<Register, 'recover'>) {
    this.#register = register;
    this.#init = init;
    this.#ports = ports;
    const stored = ports.load();
    this.#totals = stored ? (decodeCbor(stored) as Totals) : { mergedDeltas: 0, mergedTokens: 0 };
  }

  get totals(): Totals {
    return this.#totals;
  }

  of(peer: PeerId): Account {
    const account = this.#accounts.get(peer) ?? {
      credit: { round: 0, deltas: 0, tokens: 0 },
      receipt: undefined,
      invitedUntil: -1,
      checkedAt: -1,
      baseHeight: -1,
    };
    this.#accounts.delete(peer);
    this.#accounts.set(peer, account);
    keepAtMost(this.#accounts, accountsMax);
    return account;
  }

  /** Takes what a volunteer shows, once a round at most. Returns whether it is invited. */
  check(volunteer: PeerId, { invitation, receipt }: RequestOf<'poll'>, height: number): boolean {
    const account = this.of(volunteer);
    const { verify } = this.#ports;
    if (account.checkedAt < height) {
      account.checkedAt = height;
      if (invitation && account.invitedUntil < height)
        account.invitedUntil = invitedUntil(invitation, volunteer, this.#init, verify);
      const newer = newerReceipt(
        receipt,
        { host: this.#init.self, volunteer, deltas: account.credit.deltas },
        this.#init,
        verify,
      );
      if (newer) Object.assign(account, { credit: newer, receipt });
      const lost = newer && this.#register.recover(volunteer, newer, this.#totals.mergedDeltas);
      if (lost) this.#addToTotals(lost.deltas, lost.tokens);
    }
    return account.invitedUntil >= height;
  }

  credit(merged: readonly PooledDelta[], round: number): void {
    for (const { author, tokens } of merged) {
      const account = this.of(author);
      account.credit = {
        round,
        deltas: account.credit.deltas + 1,
        tokens: addTokens(account.credit.tokens, tokens),
      };
      account.receipt = undefined;
    }
    this.#addToTotals(
      merged.length,
      merged.reduce((sum, { tokens }) => sum + tokens, 0),
    );
  }

  #addToTotals(deltas: number, tokens: number): void {
    const { mergedDeltas, mergedTokens } = this.#totals;
    this.#totals = { mergedDeltas: mergedDeltas + deltas, mergedTokens: addTokens(mergedTokens, tokens) };
    this.#ports.save(encodeCbor(this.#totals));
  }

  /** The part of a reply with the volunteer's receipt, if it has earned one. */
  receiptFor(volunteer: PeerId): { readonly receipt?: Uint8Array } {
    const account = this.#accounts.get(volunteer);
    if (!account?.credit.deltas) return {};
    const { run, runId, self: host } = this.#init;
    account.receipt ??= signReceipt(
      { run: originOf({ run, runId }), host, volunteer, ...account.credit },
      this.#ports.sign,
    );
    return { receipt: account.receipt };
  }
}
