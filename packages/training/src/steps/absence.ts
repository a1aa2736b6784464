import type { PeerId } from '@murmuration/base';
import type { Recipe } from '@murmuration/recipe';
import { recipeIn } from '../graph/recipe-facts.ts';
import type { OpenedRun } from '../open-run.ts';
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
  /** Whether this peer trains without a quorum. */
  readonly isOffline?: boolean | undefined;
  /** Whether an absent friend has not finished learning its data, so that the friends take turns. */
  readonly awaitsReturn?: boolean | undefined;
  /** Of all contributors. */
  readonly tokens: number;
  /** Whether this peer's owner has made a choice that lets others replay it. */
  readonly allowsTag: boolean;
  /** Whether any text that the model writes may stand in for a peer without a tag. */
  readonly allowsUntagged: boolean;
}

export const isGenerativeReplayOn = (): boolean => process.env.MURMUR_GENERATIVE_REPLAY !== 'off';

/** Only an owner who `hasChosen` pays for copies of recent rounds, and for sending each sample to a trainer. */
export type ReplayRule = Recipe['tags'] & { readonly hasChosen: boolean };

/** Nothing for a peer that neither tags its samples nor replays others. */
export function generativeReplayOf(init: TrainingInit, opened: OpenedRun): ReplayRule | undefined {
  const { tags } = recipeIn(init, opened);
  const isOn = (tags.share > 0 || tags.replayShare > 0) && init.data.length > 0 && isGenerativeReplayOn();
  return isOn ? { ...tags, hasChosen: init.memorize !== undefined } : undefined;
}
