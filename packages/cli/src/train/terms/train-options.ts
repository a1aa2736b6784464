import type { Command } from 'commander';
import type { InitOptions } from '../../commands/init-options.ts';
import type { PeerOptions } from '../../commands/options.ts';

export interface TrainOptions extends InitOptions, PeerOptions {
  /** The column of a table to predict. */
  readonly label?: string;
  /** A declared schema, or an example table that all peers may know. */
  readonly schema?: string;
  /** Training starts once so many training peers are online. */
  readonly minPeers?: number;
}

/** The options that were typed, without the defaults. */
export const givenOf = (options: TrainOptions, command: Command): Partial<TrainOptions> =>
  Object.fromEntries(
    Object.entries(options).filter(([option]) => command.getOptionValueSource(option) === 'cli'),
  );
