/** R707: A host's signed statement of all that it has merged of one volunteer's work. No rule of the ledger reads it. */
import { type Cid, decodeCbor, encodeCbor, type PeerId } from '@murmuration/base';
import { cidField, peerField, positiveField, reading, readMap, signatureField } from './fields.ts';
import { signedBytes } from './signing.ts';

export interface ReceiptTerms {
  /** The first run of a chain of amendments, so that credit outlasts them. */
  readonly run: Cid;
  readonly host: PeerId;
  readonly volunteer: PeerId;
  /** The final block with the host's delta that has the last of this work. */
  readonly round: number;
  readonly deltas: number;
  readonly tokens: number;
}

export interface Receipt extends ReceiptTerms {
  readonly signature: Uint8Array;
}

export const signReceipt = (terms: ReceiptTerms, sign: (message: Uint8Array) => Uint8Array): Uint8Array =>
  encodeCbor({ ...terms, signature: sign(signedBytes('receipt', terms)) });

/** Reads a receipt's structure. Throws `ProtocolError` `bad-message`. */
export const parseReceipt = (bytes: Uint8Array): Receipt =>
  reading('receipt', 'bad-message', () =>
    readMap(decodeCbor(bytes), 'receipt', {
      run: cidField,
      host: peerField,
      volunteer: peerField,
      round: positiveField,
      deltas: positiveField,
      tokens: positiveField,
      signature: signatureField,
    }),
  );

/** Whether the named host signed it. */
export const isReceiptAuthentic = (
  { signature, ...terms }: Receipt,
  verify: (signer: PeerId, bytes: Uint8Array, signature: Uint8Array) => boolean,
): boolean => verify(terms.host, signedBytes('receipt', terms), signature);
