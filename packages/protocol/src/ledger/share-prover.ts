/** Makes the file that `share-proof.ts` checks. */
import { encodeCbor, encodeRunConfig, merkleProof, type PeerId } from '@murmuration/base';
import { proofEpochsMax, shareProofBytesMax } from '../defaults.ts';
import { ProtocolError } from '../errors.ts';
import { memberOf } from '../roster.ts';
import type { Rules } from '../rules.ts';
import { type Certificate, certificateBody } from '../statements/certificate.ts';
import { encodeOpening, type Opening } from '../statements/opening.ts';
import {
  type AuditComponents,
  type AuditInit,
  auditRules,
  createWalk,
  isFinal,
  type LedgerFault,
  type Step,
} from './audit.ts';
import { leafOf, type StatePart, stateLeaves } from './next-state.ts';
import { shareProofKind, shareProofVersion } from './share-proof.ts';

type Certified = Pick<Step, 'record' | 'certificate'>;

/** A part of the state after a block, and the way from it to the block's state root. */
function encodePart({ block, state }: Step['record'], part: StatePart, rules: Rules) {
  const leaves = stateLeaves(block.tensors, state);
  const { path } = merkleProof(leaves, leafOf(part), rules.hash);
  return { leaf: leaves[leafOf(part)], path };
}

function encodeStep(
  rules: Rules,
  { record, certificate }: Certified,
  parts: Readonly<Record<string, StatePart>>,
): Uint8Array {
  const shown = Object.entries(parts).map(([name, part]) => [name, encodePart(record, part, rules)]);
  return encodeCbor({
    header: record.headerBytes,
    certificate: certificateBody(rules.runDigest, certificate as Certificate),
    ...Object.fromEntries(shown),
  });
}

export const encodeEpochEnd = (rules: Rules, last: Certified): Uint8Array =>
  encodeStep(rules, last, { epoch: 'epoch', members: 'members', voters: 'voters' });

const closesEpoch = ({ record }: Certified): boolean => record.next.opened === record.block.id;

/** Reads a ledger, and gives a step for each epoch that has ended before the newest final block. */
export class EpochSteps {
  readonly #walk: ReturnType<typeof createWalk>;
  readonly #add: (step: Uint8Array) => void;
  #newest: Certified | undefined;
  /** The founders' opening after it. */
  #opening: Opening | undefined;

  constructor(init: AuditInit, components: AuditComponents, onStep: (step: Uint8Array) => void) {
    this.#walk = createWalk(init, components);
    this.#add = onStep;
    const { final } = this.#walk;
    this.#newest = final.finality && { record: final, certificate: final.finality };
  }

  /** The newest block with a certificate of regular voters. */
  get newest(): Certified | undefined {
    return this.#newest;
  }

  take(entry: Uint8Array): LedgerFault | undefined {
    const step = this.#walk.take(entry);
    if (step.fault) return step.fault;
    const { opening } = step.record;
    if (opening?.authority === 'founders') this.#opening = opening;
    if (!isFinal(step)) return undefined;
    this.#passEpochs();
    this.#newest = step;
    return undefined;
  }

  /** From the epoch of the newest block to that of the one that follows it. */
  #passEpochs(): void {
    const { rules } = this.#walk;
    const newest = this.#newest;
    const closes = newest !== undefined && closesEpoch(newest);
    if (closes) this.#add(encodeEpochEnd(rules, newest));
    if (!this.#opening) return;
    const base = newest && !closes ? encodeStep(rules, newest, { members: 'members' }) : null;
    this.#add(encodeCbor({ opening: encodeOpening(this.#opening), base }));
    this.#opening = undefined;
  }
}

/** Reads a ledger and gathers what a proof needs of it. */
export class LedgerProver {
  readonly #rules: Rules;
  readonly #steps: EpochSteps;
  readonly #epochs: Uint8Array[] = [];
  #bytes = 0;

  /** `earlier` are the steps that lead to `init.base`. */
  constructor(init: AuditInit, components: AuditComponents, earlier: Iterable<Uint8Array> = []) {
    this.#rules = auditRules(init, components);
    this.#steps = new EpochSteps(init, components, (step) => this.#add(step));
    for (const step of earlier) this.#add(step);
  }

  /** Takes the next entry, from the first one on; says what is wrong with the first that does not follow. */
  take(entry: Uint8Array): LedgerFault | undefined {
    return this.#steps.take(entry);
  }

  /** The proof's bytes; of any member unless one is given. Throws `ProtocolError` `no-share` for a peer that the ledger does not know, `too-long`. */
  prove(peer: PeerId = this.#steps.newest?.record.state.members[0]?.peer as PeerId): Uint8Array {
    const rules = this.#rules;
    const state = this.#steps.newest?.record.state;
    const isMember = state && memberOf(state, peer) !== undefined;
    if (!this.#steps.newest || (!isMember && !state?.guests.some((guest) => guest.peer === peer)))
      throw new ProtocolError(
        `Cannot prove the share of ${peer}: the ledger has no such member or guest. ${rules.run.pools ? 'A volunteer proves its own work, with `murmur prove` on its machine.' : 'Check the peer id, or wait until one of its contributions is certified.'}`,
        {
          code: 'no-share',
          peer,
        },
      );
    const newest = encodeStep(rules, this.#steps.newest, {
      tokens: 'tokens',
      peers: isMember ? 'members' : 'guests',
    });
    const proof = encodeCbor({
      kind: shareProofKind,
      version: shareProofVersion,
      run: encodeRunConfig(rules.run),
      peer,
      epochs: this.#epochs,
      newest,
    });
    this.#checkLength(proof.length);
    return proof;
  }

  #add(step: Uint8Array): void {
    this.#epochs.push(step);
    this.#bytes += step.length;
    this.#checkLength(this.#bytes);
  }

  #checkLength(bytes: number): void {
    const epochs = this.#epochs.length;
    if (bytes > shareProofBytesMax || epochs > proofEpochsMax)
      throw new ProtocolError(
        `Cannot create a share proof: ${bytes} bytes and ${epochs} membership epochs exceed the limit of ${shareProofBytesMax} bytes or ${proofEpochsMax} membership epochs. Audit the ledger with \`murmur verify\` instead.`,
        { code: 'too-long', bytes, epochs },
      );
  }
}
