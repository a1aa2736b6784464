/** A deliberately broken build: a patch of what all peers are made of. The suite must notice each one. */
import type { RunConfig } from '@murmuration/base';
import type { aggregate } from '@murmuration/delta';
import type { Replica, ReplicaComponents } from '@murmuration/protocol';
import type { Disk } from '../ports/disk.ts';
import type { Trainer } from '../training/trainer.ts';

export interface Mutant {
  readonly name: string;
  /** The guarantee of docs/protocol that it breaks, as problems name it. */
  readonly breaks: string;
  /** The replica, or what it answers. */
  replica?(replica: Replica): Replica;
  /** What hashes, signs and verifies for it. */
  components?(components: ReplicaComponents): ReplicaComponents;
  /** The settings that it believes in, under the name of the real ones. */
  run?(run: RunConfig): RunConfig;
  /** Changes a new trainer's methods. */
  trainer?(trainer: Trainer): void;
  /** The sum of deltas, on one of four peers. */
  readonly aggregate?: typeof aggregate;
  /** States are installed without looking at their hash, deltas taken without decoding them. */
  readonly trustsStates?: boolean;
  readonly trustsDeltas?: boolean;
  /** What happens to a disk before a process starts from it. */
  restart?(disk: Disk): void;
}
