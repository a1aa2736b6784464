/** Checks of values that occur in several parts of a run's settings. */
import * as z from 'zod';
import { blobSizeMax } from './blob.ts';
import { type Cid, type PeerId, parseCid, publicKeyOf } from './digest.ts';

const parses =
  (parse: (text: string) => unknown) =>
  (text: string): boolean => {
    try {
      parse(text);
      return true;
    } catch {
      return false;
    }
  };

export const cid = z
  .string()
  .refine(parses(parseCid), 'expected a CIDv1')
  .transform((text) => text as Cid);
export const peerId = z
  .string()
  .refine(parses(publicKeyOf), 'expected an Ed25519 peer id')
  .transform((text) => text as PeerId);
/** Bytes of a blob, or values in one. */
export const largeCount = z.int().min(1).max(blobSizeMax);
export const count = z
  .int()
  .min(1)
  .max(2 ** 31);
