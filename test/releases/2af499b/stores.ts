/** Copies of the data directories that release 2af499b left, with what that release reported of them. */
import { join } from 'node:path';
import { unpack as unpackArchive } from '../unpack.ts';

export const strangers = {
  round: 60,
  stateRoot: '68926efe6faae4d1d52330d11df3014d4712d5b3c34b8091276a8848413f5786',
} as const;

export const privateRun = {
  round: 30,
  stateRoot: '14619f70746cfeb6150e1e290d1cae00cac4f201f4085c32a4c0a655330babc1',
  /** In its privacy ledger. The release reported ε 2.09 for them, by the RDP accountant. */
  spent: { rate: 1 / 26, noise: 1.212, steps: 62 },
} as const;

export const backupFile: string = join(import.meta.dirname, 'backup.murmur');

export const unpack: typeof unpackArchive = (t, archive, ledger) =>
  unpackArchive(t, `2af499b/${archive}`, ledger);
