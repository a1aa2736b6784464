/** The signatures of founders and spare keys under an amendment or a succession. */
import type { PeerId, RunConfig } from '@murmuration/base';
import type { Rules } from '../rules.ts';
import { mergeSignatures, openersNeeded, openersOf } from '../statements/opening.ts';
import { signedBytes } from '../statements/signing.ts';

type Kind = 'amendment' | 'succession';

export interface Signed {
  readonly signatures: readonly { readonly peer: PeerId; readonly signature: Uint8Array }[];
}

export interface SigningKey {
  readonly peer: PeerId;
  sign(message: Uint8Array): Uint8Array;
}

export const termsBytes = (kind: Kind, { signatures: _, ...terms }: Signed): Uint8Array =>
  signedBytes(kind, terms);

export const signersOf = ({ signatures }: Signed): readonly PeerId[] => signatures.map(({ peer }) => peer);

export const signedBy = <Statement extends Signed>(
  kind: Kind,
  statement: Statement,
  keys: readonly SigningKey[],
): Statement =>
  mergeSignatures(
    statement,
    keys.map((key) => ({ peer: key.peer, signature: key.sign(termsBytes(kind, statement)) })),
  );

/** Whether there are signatures, and each is a valid one of a founder or spare key. */
export function isAuthentic(
  kind: Kind,
  statement: Signed,
  { run, verify }: Pick<Rules, 'run' | 'verify'>,
): boolean {
  const message = termsBytes(kind, statement);
  const { signatures } = statement;
  return (
    signatures.length > 0 &&
    signatures.every(
      ({ peer, signature }) => openersOf(run).includes(peer) && verify(peer, message, signature),
    )
  );
}

/** R601: Whether as many have signed as a recovery needs. */
export const hasQuorum = ({ signatures }: Signed, run: RunConfig): boolean =>
  signatures.length >= openersNeeded(run);
