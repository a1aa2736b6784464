/** R602: The settings of a successor, which every founder derives from the amendment and its own ledger. */
import {
  type Cid,
  formatFor,
  originOf,
  type PeerId,
  parseRunConfig,
  type RunConfig,
  skippedRoundsOf,
} from '@murmuration/base';
import { toString as toText } from 'uint8arrays/to-string';
import type { Block } from '../block.ts';
import { genesisState } from '../ledger/genesis-state.ts';
import { encodeState } from '../ledger/state-bytes.ts';
import { type Member, memberOf } from '../roster.ts';
import { keepGuests, type LedgerState, openEpoch } from '../state.ts';
import { type Amendment, nameSecret } from './amendment.ts';

/** The predecessor's last block, and the ledger state after it. */
export interface Fork {
  readonly block: Pick<Block, 'id' | 'height' | 'tensors'>;
  readonly state: LedgerState;
}

/**
 * Vote keys and credit carry over. Where seats are earned, the founders begin alone, so that absent members cannot stall
 * the successor.
 */
function rosterOf(
  { settings, excluded }: Amendment,
  before: LedgerState,
  height: number,
): Pick<LedgerState, 'members' | 'guests'> {
  const founders = genesisState(settings).members.map(
    (founder): Member =>
      memberOf(before, founder.peer) ?? {
        ...founder,
        since: height,
        tokens: before.guests.find(({ peer }) => peer === founder.peer)?.tokens ?? 0,
      },
  );
  const isOther = ({ peer }: { readonly peer: PeerId }): boolean => !settings.founders.includes(peer);
  const isEarned = settings.trusted && settings.membership.earnedAfter > 0;
  const { kept = [], retired = [] } = Object.groupBy(before.members.filter(isOther), ({ peer }) =>
    isEarned || excluded.includes(peer) ? 'retired' : 'kept',
  );
  return {
    members: [...founders, ...kept].map((member) => ({ ...member, contributed: height, voted: -1 })),
    guests: keepGuests([
      ...before.guests.filter(isOther),
      ...retired.map(({ peer, tokens }) => ({ peer, tokens, rounds: 0, seen: height, vouched: true })),
    ]),
  };
}

function stateOf(amendment: Amendment, before: LedgerState, height: number, shift: number): LedgerState {
  const { settings, excluded, rounds } = amendment;
  const fresh = genesisState(settings);
  const { convicted, norms, tokens, texts = [], samples = [], standings, end } = before;
  return openEpoch(settings, {
    ...fresh,
    ...rosterOf(amendment, before, height),
    convicted: convicted.filter((peer) => !settings.founders.includes(peer)),
    norms,
    tokens,
    ...(fresh.texts && { texts }),
    ...(fresh.samples && { samples: samples.filter(({ peer }) => !excluded.includes(peer)) }),
    ...(fresh.standings && standings && { standings }),
    ...('restarts' in settings.inner.schedule && { restartedAt: height }),
    ...(end && rounds === null && { end: { ...end, rounds: end.rounds + shift } }),
  });
}

/** The amendment takes a round number of its own, so numbers never repeat. Throws `RunConfigError`. */
export function successorOf(
  predecessor: { readonly run: RunConfig; readonly runId: Cid },
  amendment: Amendment,
  { block, state }: Fork,
): RunConfig {
  const { run, runId } = predecessor;
  const { settings, rounds, excluded, back } = amendment;
  const { trusted } = settings;
  const height = block.height + 1;
  const skipped = back ? back.skipped + height - back.round : skippedRoundsOf(run) + 1;
  const shift = skipped - skippedRoundsOf(run);
  const secret = amendment.secret ? nameSecret(amendment.secret) : run.follows?.secret;
  const successor = {
    ...settings,
    ...(trusted && {
      trusted: { ...trusted, alwaysOn: true, ...(trusted.minPeers && state.tokens > 0 && { minPeers: 1 }) },
    }),
    rounds: rounds ?? run.rounds + shift,
    follows: {
      run: runId,
      origin: originOf(predecessor),
      height,
      block: block.id,
      tensors: (back ?? block).tensors,
      state: toText(encodeState(stateOf(amendment, state, height, shift)), 'base64url'),
      skipped,
      excluded,
      ...(back && { back: back.round }),
      ...(secret && { secret }),
    },
  };
  return parseRunConfig({ ...successor, protocol: formatFor(successor) });
}
