import type { PeerId } from '@murmuration/base';
import type { TrainingInit } from '../training-init.ts';

/** The contributors that may be replayed. */
export interface Absence {
  /** With all that each has contributed, and its last round. */
  readonly peers: readonly {
    readonly peer: PeerId;
    readonly tokens: number;
    readonly round: number;
    readonly isGone: boolean;
  }[];
  /** Of all contributors. */
  readonly tokens: number;
  /** Whether this peer's owner has made a choice that lets others replay it. */
  readonly allowsTag: boolean;
  /** Whether any text that the model writes may stand in for a peer without a tag. */
  readonly allowsUntagged: boolean;
}

export const isGenerativeReplayOn = (): boolean => process.env.MURMUR_GENERATIVE_REPLAY !== 'off';

/** A lot of DP-SGD, a site's summed step and a part's prompts must consist of the peer's own samples. */
export const hasGenerativeReplay = ({ run, data, privacy }: TrainingInit): boolean =>
  run.data.kind === 'text' &&
  data.length > 0 &&
  !(privacy || run.sites || run.partOf || run.delta.localFrom) &&
  isGenerativeReplayOn();
