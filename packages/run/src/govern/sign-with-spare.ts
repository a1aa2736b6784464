/** A spare key signs an opening where there is no ledger: on any machine, with what a founder's `recover` printed. */
import type { PeerId } from '@murmuration/base';
import { areSignaturesGood, parseOpening } from '@murmuration/protocol';
import { verifySignature } from '@murmuration/store';
import { toString as toText } from 'uint8arrays/to-string';
import { badOption, RunError } from '../errors.ts';
import { type RecoveryPlan, readOpening } from './recover.ts';
import { checkOnce, signBy } from './signer.ts';
import { openSpare } from './spare-key.ts';

/** The details of a recovery statement that can be read without a data directory. */
export type SparePlan = Pick<RecoveryPlan, 'round' | 'listed' | 'signed'>;

/** The options of `signWithSpare`. */
export interface SpareOptions {
  /** File of the spare key. */
  readonly spare: string;
  /** A recovery statement signed by a founder. */
  readonly opening: string;
  /** Called before signing; `false` cancels. */
  confirm(plan: SparePlan): Promise<boolean>;
}

/** A recovery statement countersigned with a spare key. */
export interface SignedBySpare extends SparePlan {
  readonly opening: string;
  /** The spare key. */
  readonly peer: PeerId;
}

/**
 * Countersigns a founder's recovery statement with a spare key. Throws `RunError` `bad-file`, `bad-option`,
 * `not-confirmed`.
 */
export async function signWithSpare({ spare, opening: text, confirm }: SpareOptions): Promise<SignedBySpare> {
  const signer = openSpare(spare);
  const bytes = readOpening(text);
  const opening = parseOpening(bytes);
  const { authority, signatures, height, listed } = opening;
  if (authority !== 'founders' || signatures.length === 0 || !areSignaturesGood(opening, verifySignature))
    throw badOption(
      'The recovery statement has no valid signature of a founder. Ask a founder to create it with `murmur recover`.',
    );
  checkOnce(signer, opening);
  const plan = { round: height, listed, signed: signatures.map(({ peer }) => peer) };
  if (!(await confirm(plan))) throw new RunError('Nothing was signed.', { code: 'not-confirmed' });
  return { ...plan, peer: signer.peer, opening: toText(signBy(signer, bytes), 'base64url') };
}
