/** R327: The way from genesis to a recent block by the ends of epochs alone, in the steps of a share proof. */
import { decodeCbor } from '@murmuration/base';
import type { BlockId, LedgerEntry } from '../block.ts';
import { forever } from '../defaults.ts';
import { ProtocolError } from '../errors.ts';
import type { DurableRecord } from '../machine/interface.ts';
import type { Rules } from '../rules.ts';
import { checkFinality } from '../statements/certificate.ts';
import { reading } from '../statements/fields.ts';
import { decodeHeader } from '../statements/header.ts';
import { parseOpening } from '../statements/opening.ts';
import { takenKeyPrefix } from '../statements/request.ts';
import { type AuditComponents, type AuditInit, auditRules } from './audit.ts';
import { openCheckpoint } from './checkpoint.ts';
import { decodeEntry } from './entry.ts';
import { decodeChange } from './roster-change.ts';
import { firstStanding, passEpoch, type Standing } from './share-proof.ts';

/** The height of the reader's newest final block, and what opened the epoch after it. */
export interface KnownEpoch {
  readonly height: number;
  readonly opened: BlockId;
}

const bad = (problem: string): ProtocolError => new ProtocolError(problem, { code: 'bad-proof' });

/** Its methods throw `ProtocolError`. */
export class EpochChain {
  readonly #rules: Rules;
  #at: Standing;
  /** Until the chain has passed it. Voters of earlier epochs could sign another history. */
  #known: KnownEpoch | undefined;

  constructor(init: AuditInit, components: AuditComponents, known?: KnownEpoch) {
    this.#rules = auditRules(init, components);
    this.#at = firstStanding(this.#rules);
    this.#known = known;
  }

  pass(step: Uint8Array): void {
    const next = reading('end of a membership epoch', 'bad-proof', () =>
      passEpoch(this.#rules, this.#at, step),
    );
    this.#reach(next.height);
    this.#at = next;
  }

  /** Like `openCheckpoint`, for entries that end with a block that the voters of the reached epoch have certified. */
  open(entries: readonly LedgerEntry[], state: Uint8Array): Uint8Array {
    const rules = this.#rules;
    const last = entries.at(-1)?.bytes ?? new Uint8Array();
    const { id, header, certificate } = decodeEntry(last, rules.runDigest, rules.hash);
    const { height, view } = header;
    const { epoch, electorate } = this.#at;
    if (!certificate || header.epoch !== epoch.epoch || height <= this.#at.height)
      throw bad(`block ${height} is not a certified block of membership epoch ${epoch.epoch}`);
    const problem = checkFinality(certificate, rules, { id, view }, epoch, electorate);
    if (problem) throw bad(`block ${height}: ${problem}`);
    this.#reach(height);
    if (this.#known) throw bad(`block ${height} does not follow final block ${this.#known.height}`);
    return openCheckpoint({ ...rules, checkpoint: { height, block: id }, entries, state }, rules);
  }

  #reach(height: number): void {
    if (this.#known?.opened === this.#at.epoch.opened && height >= this.#known.height)
      this.#known = undefined;
  }
}

/** The renewals of vote keys in a valid step. Evidence against a member needs its renewal, however old that is. */
export function renewalRecordsOf(step: Uint8Array): readonly DurableRecord[] {
  const { header, opening } = decodeCbor(step) as { header: Uint8Array; opening?: Uint8Array };
  const renewals = opening
    ? parseOpening(opening).rekeys
    : decodeHeader(header)
        .changes.map(decodeChange)
        .flatMap((change) => (change.kind === 'rekey' ? [change.request] : []));
  return renewals.map(({ peer, bytes }) => ({ key: `${takenKeyPrefix}${peer}`, height: forever, bytes }));
}
