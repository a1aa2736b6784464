/** A peer asks the others not to replay its text, by a signed statement outside the ledger. It is final, so it has no number. */
import { decodeCbor, encodeCbor, type PeerId } from '@murmuration/base';
import { equals } from 'uint8arrays/equals';
import { digestField, peerField, reading, readMap, signatureField, wordField } from './fields.ts';
import { signedBytes } from './signing.ts';

export interface Withdrawal {
  /** Digest of the id of the chain's first run. */
  readonly run: Uint8Array;
  readonly peer: PeerId;
  readonly withdraws: 'replay';
  readonly signature: Uint8Array;
}

export function signWithdrawal(
  run: Uint8Array,
  key: { readonly peer: PeerId; sign(message: Uint8Array): Uint8Array },
): Uint8Array {
  const terms = { run, peer: key.peer, withdraws: 'replay' };
  return encodeCbor({ ...terms, signature: key.sign(signedBytes('withdrawal', terms)) });
}

/** Reads a statement's structure. Throws `ProtocolError` `bad-message`. */
export const parseWithdrawal = (bytes: Uint8Array): Withdrawal =>
  reading('withdrawal', 'bad-message', () =>
    readMap(decodeCbor(bytes), 'withdrawal', {
      run: digestField,
      peer: peerField,
      withdraws: (fields, key) => wordField(fields, key, ['replay']),
      signature: signatureField,
    }),
  );

export const isWithdrawalAuthentic = (
  { signature, ...terms }: Withdrawal,
  run: Uint8Array,
  verify: (signer: PeerId, bytes: Uint8Array, signature: Uint8Array) => boolean,
): boolean => equals(terms.run, run) && verify(terms.peer, signedBytes('withdrawal', terms), signature);
