/** What happened when and to whom, for the drawing. */
import type { World } from '../time/world.ts';

/** What is noted, with its character and meaning; what comes first hides what comes later in the same piece of time. */
export const signs = [
  ['vanish', '†', 'fails permanently'],
  ['stop', 'x', 'stops'],
  ['restore', 'b', 'restored from a backup'],
  ['start', '^', 'starts'],
  ['install', 'i', 'installs a state'],
  ['admitted', 'a', 'a guest is admitted'],
  ['undo', 'u', 'undoes a block'],
  ['final', '#', 'block final'],
  ['skip', 's', 'votes skip'],
  ['propose', 'P', 'proposes'],
  ['finalize', 'f', 'votes finalize'],
  ['notarize', 'n', 'votes notarize'],
  ['contribute', 'c', 'announces a delta'],
  ['apply', '+', 'applies a block'],
  ['pause', 'z', 'suspended'],
] as const;

type Mark = (typeof signs)[number][0];

export interface Happening {
  readonly atMs: number;
  readonly peer: number;
  readonly mark: Mark;
  /** View of a vote or proposal, height of a block, epoch of an admission. */
  readonly at: number | undefined;
}

export interface Trace {
  readonly happenings: readonly Happening[];
  note(peer: number, mark: Mark, at?: number): void;
}

/** Statements are sent again while nothing moves; only the first time is remarkable. */
const statements = new Set<Mark>(['contribute', 'propose', 'notarize', 'skip', 'finalize']);
/** More would not fit into any drawing. */
const happeningsMax = 200_000;

export function createTrace(world: World): Trace {
  const happenings: Happening[] = [];
  const signed = new Set<string>();
  return {
    happenings,
    note(peer, mark, at) {
      const key = `${peer} ${mark} ${at}`;
      if (statements.has(mark) && signed.size === signed.add(key).size) return;
      if (happenings.length < happeningsMax) happenings.push({ atMs: world.now, peer, mark, at });
    },
  };
}
