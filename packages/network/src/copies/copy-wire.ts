/**
 * `/murmuration/copy/1` on the wire: one length-prefixed request, one length-prefixed answer, both canonical dag-cbor.
 *
 *   request  { run, other, address, proof? }   other: the start of another node with the key of whoever is asked
 *                                              address: where the asker sees that node
 *                                              proof: what that node answered for this one
 *   answer   { proof }  or  { refused: 'other-run' }
 *                                              proof: a signature, by the key of both, over their two starts
 */

import type { Multiaddr } from '@multiformats/multiaddr';
import { type Cid, encodeCbor } from '@murmuration/base';
import { addressIn } from '../addresses/address.ts';
import { NetworkError } from '../errors.ts';
import { isStart, type NodeStart } from '../node/node-start.ts';
import { decodeObject } from '../streams/ask.ts';

export interface CopyRequest {
  readonly run: string;
  readonly other: NodeStart;
  readonly address: Multiaddr;
  readonly proof?: Uint8Array;
}

const signatureBytes = 64;

const broken = (what: string): NetworkError =>
  new NetworkError(`copy: expected ${what}`, { code: 'bad-message' });

function proofOf(value: unknown): Uint8Array {
  if (!(value instanceof Uint8Array) || value.length !== signatureBytes)
    throw broken(`a signature of ${signatureBytes} bytes`);
  return value;
}

/** What a node signs to show that it runs while `other` does. */
export const copyStatement = (run: Cid, own: NodeStart, other: NodeStart): Uint8Array =>
  encodeCbor({ kind: 'copy', run, own, other });

export const encodeCopyRequest = (
  run: Cid,
  { other, address, proof }: Omit<CopyRequest, 'run'>,
): { readonly [key: string]: unknown } => ({
  run,
  other,
  address: address.toString(),
  ...(proof && { proof }),
});

/** `NetworkError` `bad-message` on anything but a request. */
export function decodeCopyRequest(bytes: Uint8Array): CopyRequest {
  const { run, other, address, proof } = decodeObject(bytes, 'copy request');
  if (typeof run !== 'string') throw broken('a run');
  if (!isStart(other)) throw broken('the start of a node');
  return {
    run,
    other,
    address: addressIn(address, 'copy'),
    ...(proof !== undefined && { proof: proofOf(proof) }),
  };
}

export const encodeCopyAnswer = (proof: Uint8Array): Uint8Array => encodeCbor({ proof });

/** `undefined` from a peer of another run; `NetworkError` `bad-message` on anything but an answer. */
export function decodeCopyAnswer(bytes: Uint8Array): Uint8Array | undefined {
  const { refused, proof } = decodeObject(bytes, 'copy answer');
  return refused === 'other-run' ? undefined : proofOf(proof);
}
