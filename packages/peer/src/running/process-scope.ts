import type { RunConfig } from '@murmuration/base';
import type { Store } from '@murmuration/store';
import type { CommandReader } from '../commands/commands.ts';
import type { PeerEvent } from '../events/peer-event.ts';
import type { Lifetime } from '../lifetime.ts';
import type { PeerConfig } from '../peer-config.ts';
import type { Ports } from '../ports.ts';

/** What lasts as long as the process. */
export interface ProcessScope extends Ports {
  readonly life: Lifetime;
  readonly config: PeerConfig;
  readonly store: Store;
  /** Whether it stays after the run's end, and whether its stop hands the vote over. */
  readonly serves: boolean;
  readonly handsOver: boolean;
  readonly commands: CommandReader;
  /** Of the run that was entered last. */
  settings(): RunConfig | undefined;
  onEvent(event: PeerEvent): void;
}
