/** Published names for single commands. */
import type { OwnersWish } from '../limits/peer-limits.ts';
import type { WantedEnd } from '../session/run-end.ts';
import { readCommand, writeCommand } from './commands.ts';

export type SignedFile = 'exclusions' | 'releases';

/** The stored limits and pause; `undefined` if nobody has set any. */
export const readWish = (directory: string): OwnersWish | undefined => readCommand(directory, 'limits');

/** Replaces the limits and the pause. Throws `PeerError` `bad-settings` for invalid limits. */
export const writeWish = (directory: string, wish: OwnersWish): void =>
  void writeCommand(directory, 'limits', wish);

/** Replaces the last round that this founder requests. */
export const writeWantedEnd = (directory: string, wanted: WantedEnd): void =>
  void writeCommand(directory, 'ending', wanted);

/** Replaces the statements that this founder has signed. */
export const writeSigned = (directory: string, file: SignedFile, statements: readonly Uint8Array[]): void =>
  void writeCommand(directory, file, statements);
