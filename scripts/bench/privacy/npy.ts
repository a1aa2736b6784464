import { bytesOf, npyFile } from '../../../test/npy-files.ts';

export const npy = (type: string, shape: readonly number[], data: BigInt64Array): Uint8Array =>
  npyFile(type, shape, bytesOf(data));
