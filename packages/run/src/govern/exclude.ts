import { type PeerId, publicKeyOf, type RunConfig, runDigest } from '@murmuration/base';
import type { SavedStatus } from '@murmuration/peer';
import { type Exclusions, type ExclusionTerms, signExclusion } from '@murmuration/protocol';
import { readStore } from '@murmuration/store';
import { badOption, notFounder, RunError } from '../errors.ts';
import { runOf } from '../run-of.ts';

/** The options of `exclude`. */
export interface ExcludeOptions {
  /** A founder's data directory; its peer may be running, and broadcasts the change. */
  readonly directory: string;
  readonly peer: string;
  /** Withdraws this founder's exclusion. At a host, which need not be a founder, it also lifts a volunteer's eviction. */
  readonly readmit?: boolean;
}

/** A peer's exclusion status after `exclude`. */
export interface ExclusionState {
  readonly peer: PeerId;
  readonly excluded: boolean;
  /** The founders who exclude the peer; `needed` is the number required. */
  readonly by: readonly PeerId[];
  readonly needed: number;
  /** Whether the remaining members may lack the quorum to retire the excluded ones; `recover` resolves that. */
  readonly mayStall: boolean;
  /** This host had evicted the peer from its pool, and has readmitted it. */
  readonly wasEvicted?: true;
}

/**
 * As a founder, excludes or readmits a peer; other peers refuse an excluded peer's connections and ignore its
 * messages. Throws `RunError` `bad-option` if the data directory is not a founder's, or if `peer` is a founder: use
 * `amend` or `recover` for that.
 */
export async function exclude({ directory, peer, readmit = false }: ExcludeOptions): Promise<ExclusionState> {
  publicKeyOf(peer);
  const excluded = peer as PeerId;
  const { lastStatus, loadExclusions, writeCommand, readmitVolunteer } = await import('@murmuration/peer');
  return readStore(directory, async (store) => {
    const { run, runId } = await runOf(store);
    const { identity } = store;
    const founder = identity.peer;
    const wasEvicted = readmit && readmitVolunteer(store, excluded);
    if (!run.founders.includes(founder) && !wasEvicted)
      throw notFounder('exclude or readmit peers', directory, founder);
    if (run.founders.includes(excluded))
      throw new RunError(
        `Cannot exclude ${peer}: it is a founder. ` +
          'Remove it with `murmur amend --without`, or only its vote with `murmur recover --keep`.',
        { code: 'bad-option', peer },
      );
    const exclusions = loadExclusions(store, run);
    const last = exclusions.lastOf(founder, excluded);
    const state: ExclusionTerms['state'] = readmit ? 'readmitted' : 'excluded';
    if (exclusions.foundersAgainst(excluded).includes(founder) === readmit) {
      checkRoom(exclusions, founder, last === undefined);
      const number = Math.max(Date.now(), (last?.number ?? 0) + 1);
      const terms = { run: runDigest(runId), founder, peer: excluded, state, number };
      exclusions.take(signExclusion(terms, (message) => identity.sign(message)));
      writeCommand(directory, 'exclusions', (stored = []) => {
        for (const statement of stored) exclusions.take(statement);
        return exclusions.statementsOf(founder);
      });
    }
    return {
      peer: excluded,
      excluded: exclusions.has(excluded),
      by: exclusions.foundersAgainst(excluded),
      needed: run.invitationSignatures,
      mayStall: mayStall(run, lastStatus(store), exclusions.peers()),
      ...(wasEvicted && { wasEvicted }),
    };
  });
}

/** Where a folder does not say who the members are, all who are excluded count as if they were. */
function mayStall(run: RunConfig, last: SavedStatus | undefined, excluded: readonly PeerId[]): boolean {
  const { status, roster } = last ?? {};
  const members = status?.members ?? run.founders.length;
  const gone = roster ? excluded.filter((peer) => roster.includes(peer)).length : excluded.length;
  const share = run.quorum === 'byzantine' ? 2 / 3 : 1 / 2;
  return gone > 0 && members - gone <= share * members;
}

function checkRoom(exclusions: Exclusions, founder: PeerId, isNew: boolean): void {
  if (isNew && exclusions.countOf(founder) >= exclusions.countMax)
    throw badOption(
      `Cannot exclude another peer: this founder has reached the limit of ${exclusions.countMax}. ` +
        'Use a closed run or an allowlist to keep untrusted peers out.',
    );
}
