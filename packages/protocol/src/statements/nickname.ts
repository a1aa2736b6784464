/** A peer names itself for people, by a signed statement outside the ledger. No rule of the protocol reads it. */
import { decodeCbor, encodeCbor, nicknameLengthMax, type PeerId } from '@murmuration/base';
import { equals } from 'uint8arrays/equals';
import {
  digestField,
  peerField,
  positiveField,
  reading,
  readMap,
  signatureField,
  textField,
} from './fields.ts';
import { signedBytes } from './signing.ts';

/** What the peer signs. */
export interface NicknameTerms {
  /** Digest of the run's id. */
  readonly run: Uint8Array;
  readonly peer: PeerId;
  /** Empty: the peer has removed its nickname. */
  readonly nickname: string;
  /** Of one peer's statements the highest counts. */
  readonly number: number;
}

export interface Nickname extends NicknameTerms {
  readonly signature: Uint8Array;
}

/** The canonical bytes of a signed statement. */
export const signNickname = (terms: NicknameTerms, sign: (message: Uint8Array) => Uint8Array): Uint8Array =>
  encodeCbor({ ...terms, signature: sign(signedBytes('nickname', terms)) });

/** Reads a statement's structure. Throws `ProtocolError` `bad-message`. */
export const parseNickname = (bytes: Uint8Array): Nickname =>
  reading('nickname', 'bad-message', () =>
    readMap(decodeCbor(bytes), 'nickname', {
      run: digestField,
      peer: peerField,
      nickname: (fields, key) => textField(fields, key, 4 * nicknameLengthMax),
      number: positiveField,
      signature: signatureField,
    }),
  );

/** Whether the named peer signed the statement, for the run with this digest. */
export const isNicknameAuthentic = (
  { signature, ...terms }: Nickname,
  run: Uint8Array,
  verify: (signer: PeerId, bytes: Uint8Array, signature: Uint8Array) => boolean,
): boolean => equals(terms.run, run) && verify(terms.peer, signedBytes('nickname', terms), signature);
