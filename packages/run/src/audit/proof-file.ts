import { readFileSync, statSync, writeFileSync } from 'node:fs';
import {
  type CheckedEdition,
  checkEdition,
  checkReceiptProof,
  checkShareProof,
  isEdition,
  type ProvenReceipts,
  type Share,
  shareProofBytesMax,
} from '@murmuration/protocol';
import { hashBytes, verifySignature } from '@murmuration/store';
import { RunError } from '../errors.ts';

const fileError = (file: string, error: unknown): unknown =>
  typeof (error as { syscall?: unknown }).syscall === 'string'
    ? new RunError(`${file}: ${(error as Error).message}`, { code: 'bad-file', file })
    : error;

/** A proof is a CBOR map, which the first three bits tell; no text in UTF-8 begins with them. */
const isMap = ([first = 0]: Uint8Array): boolean => first >> 5 === 5;

/** One peer's share of the certified tokens of a run, and up to which block. */
export interface ProvenShare extends Omit<Share, 'stateRoot'> {
  /** State root of that block, hex. */
  readonly stateRoot: string;
}

function readProofFile(file: string): Uint8Array {
  try {
    const { size } = statSync(file);
    if (size > shareProofBytesMax)
      throw new RunError(
        `${file} is too large for a proof: ${size} bytes, and the limit is ${shareProofBytesMax}.`,
        { code: 'bad-file', file },
      );
    const bytes = readFileSync(file);
    if (isMap(bytes)) return bytes;
    throw new RunError(`${file} is not a proof. Pass a file written by \`murmur prove\`.`, {
      code: 'bad-file',
      file,
    });
  } catch (error) {
    throw fileError(file, error);
  }
}

const components = { hash: hashBytes, verify: verifySignature };

/**
 * Verifies a proof file from `proveShare`; the caller must compare the returned `runId` with the expected one. Throws
 * `RunError` `bad-file`, and `ProtocolError` for an invalid proof.
 */
export async function checkProofFile(file: string): Promise<ProvenShare> {
  const share = checkShareProof(readProofFile(file), components);
  return { ...share, stateRoot: share.stateRoot.toHex() };
}

/**
 * Verifies the edition file of a model with parts; returns `undefined` for any other kind of file. Throws `RunError`
 * `bad-file`, and `ProtocolError` for an invalid edition.
 */
export function checkEditionFile(file: string): CheckedEdition | undefined {
  const bytes = readProofFile(file);
  return isEdition(bytes) ? checkEdition(bytes, components) : undefined;
}

/** The same for a volunteer's receipts. */
export const checkReceiptFile = (file: string): ProvenReceipts | undefined =>
  checkReceiptProof(readProofFile(file), components);

/** Writes a proof file. Throws `RunError` `bad-file`. */
export function writeProofFile(file: string, proof: Uint8Array): void {
  try {
    writeFileSync(file, proof);
  } catch (error) {
    throw fileError(file, error);
  }
}
