/** What this peer has said of itself, and when it says it again. */

import type { PeerId } from '@murmuration/base';
import type { BlockId } from '../../block.ts';
import type { Seen } from '../../collections.ts';
import { longAgo } from '../../defaults.ts';
import type { PeerClass } from '../peers/state.ts';

/** Of the newest presence; the two machines of a replica speak with one voice. */
export interface Voice {
  life: number;
  count: number;
}

/** R146: When a peer fell behind, its height and the run's at that time, and how long it has been behind since. */
interface Chase {
  readonly since: number;
  readonly head: number;
  readonly final: number;
  behindMs: number;
  /** The time of the last event, if the peer was behind after it. */
  behindAt: number | undefined;
}

/** This peer's clean stop (R156). */
export interface Stop {
  readonly since: number;
  /** The current epoch, and since when this peer has been stopping in it. */
  epoch: number;
  epochSince: number;
  hadSeat: boolean;
  announcedAt: number;
  isOver: boolean;
}

export interface Speech {
  stop: Stop | undefined;
  readonly voice: Voice;
  /** When we said last where we stand, at which newest final block, and what we have said to hold since. */
  readonly published: { of: BlockId | undefined; at: number; readonly holdings: Set<string> };
  rebroadcastDelay: number;
  /** Re-broadcasts since the last progress. */
  repeats: number;
  /** What counts as progress for the re-broadcast. */
  progressMark: string;
  /** When peers of a class were answered last. */
  readonly assistedAt: Map<PeerClass, number>;
  /** Who has just connected, and when: it may have forgotten what it signed. */
  readonly returning: Map<PeerId, number>;
  chase: Chase | undefined;
}

export const createSpeech = (voice: Voice): Speech => ({
  stop: undefined,
  voice,
  published: { of: undefined, at: longAgo, holdings: new Set() },
  rebroadcastDelay: 0,
  repeats: 0,
  progressMark: '',
  assistedAt: new Map(),
  returning: new Map(),
  chase: undefined,
});

/** The part that this room writes; others read `machine.speech`. */
export const writable = (machine: { readonly speech: Seen<Speech> }): Speech => machine.speech as Speech;
