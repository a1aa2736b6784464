/** A succession is the founders' signed statement that a run has ended, and which run follows it. It travels as a notice. */
import { type Cid, decodeCbor, genesisHeightOf, type RunConfig, runIdOf } from '@murmuration/base';
import { equals } from 'uint8arrays/equals';
import { foundersMax } from '../defaults.ts';
import { ProtocolError } from '../errors.ts';
import type { Rules } from '../rules.ts';
import { cidField, integerField, readFields, reading, signaturesField } from '../statements/fields.ts';
import { mergeSignatures } from '../statements/opening.ts';
import { hasQuorum, isAuthentic, type Signed, signersOf, termsBytes } from './signatures.ts';

export interface Succession extends Signed {
  readonly run: Cid;
  readonly successor: Cid;
  /** Of the run's last block. */
  readonly height: number;
  /** The name of the successor's secret, if an amendment has chosen it. */
  readonly secret: Cid | null;
}

/** Without signatures. */
export const successionTo = (run: Cid, successor: RunConfig): Succession => ({
  run,
  successor: runIdOf(successor),
  height: genesisHeightOf(successor) - 1,
  secret: successor.follows?.secret ?? null,
  signatures: [],
});

export const isSameSuccession = (a: Succession, b: Succession): boolean =>
  equals(termsBytes('succession', a), termsBytes('succession', b));

/** `undefined` for a notice of another kind. Nothing is verified. */
export function successionIn(notice: Uint8Array): Succession | undefined {
  try {
    return reading('succession', 'bad-message', () => {
      const fields = readFields(decodeCbor(notice), 'succession', [
        'run',
        'successor',
        'height',
        'secret',
        'signatures',
      ]);
      return {
        run: cidField(fields, 'run'),
        successor: cidField(fields, 'successor'),
        height: integerField(fields, 'height'),
        secret: fields.values.secret === null ? null : cidField(fields, 'secret'),
        signatures: signaturesField(fields, 'peer', foundersMax),
      };
    });
  } catch (error) {
    if (error instanceof ProtocolError) return undefined;
    throw error;
  }
}

/** Two show that the founders contradict themselves. */
const completeMax = 2;

/** The known successions of one run. */
export class Successions {
  readonly #rules: Pick<Rules, 'run' | 'runId' | 'verify'>;
  #known: readonly Succession[] = [];

  constructor(rules: Pick<Rules, 'run' | 'runId' | 'verify'>) {
    this.#rules = rules;
  }

  /** Also those that lack signatures. */
  get all(): readonly Succession[] {
    return this.#known;
  }

  /** R604: With one, the peer moves. With two, it stops and asks its owner. */
  get complete(): readonly Succession[] {
    return this.#known.filter((succession) => hasQuorum(succession, this.#rules.run));
  }

  /** Those of other runs are ignored, so a replaced key has no say. Each signer has room for one that is incomplete. */
  take(succession: Succession): 'new' | 'ignored' | 'forged' {
    const { run, runId } = this.#rules;
    if (succession.run !== runId) return 'ignored';
    const same = this.#known.find((known) => isSameSuccession(known, succession));
    const merged = mergeSignatures(succession, same?.signatures ?? []);
    if (merged.signatures.length === same?.signatures.length) return 'ignored';
    if (!isAuthentic('succession', succession, this.#rules)) return 'forged';
    const signers = this.#known.flatMap(signersOf);
    const hasRoom = hasQuorum(merged, run)
      ? this.complete.length < completeMax
      : signersOf(merged).some((peer) => !signers.includes(peer));
    if (!same && !hasRoom) return 'ignored';
    this.#known = [...this.#known.filter((known) => known !== same), merged];
    return 'new';
  }
}
