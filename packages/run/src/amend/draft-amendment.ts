/** The amendment that a founder is about to approve: its own, or one that another founder has printed. */

import { isDeepStrictEqual } from 'node:util';
import {
  type Cid,
  decodeRunConfig,
  type PeerId,
  peerIdOf,
  publicKeyOf,
  type RunConfig,
  skippedRoundsOf,
} from '@murmuration/base';
import { forkAt, loadExclusions, stageRound, volunteersIn } from '@murmuration/peer';
import { type Amendment, isAuthentic, openersOf, parseAmendment, type RollBack } from '@murmuration/protocol';
import { type Store, verifySignature } from '@murmuration/store';
import { fromString } from 'uint8arrays/from-string';
import { badOption } from '../errors.ts';
import { type AmendedSettings, amendedSettings } from './amended-settings.ts';

export interface AmendmentWish extends AmendedSettings {
  /** Rolls the model back to this round. */
  readonly fromRound?: number;
  /** Peers to exclude, by id or id suffix. Founders and spare keys among them lose their role. */
  readonly without?: readonly string[];
  /** All earlier links stop working. */
  readonly newSecret?: boolean;
}

async function rollBackTo(store: Store, round: number): Promise<RollBack> {
  const tensors = await stageRound(store, round);
  const { runId } = store.lineage().findLast(({ height }) => height <= round) ?? {};
  const settings = await store.getBlob(runId as Cid);
  return { round, tensors, skipped: settings ? skippedRoundsOf(decodeRunConfig(settings)) : 0 };
}

/** A whole id may be of any peer: only its host knows a volunteer. `murmur log` shows the ends of the others. */
function participantIn(store: Store, run: RunConfig, name: string): PeerId {
  if (name.startsWith('12D3KooW')) return peerIdOf(publicKeyOf(name));
  const { members = [], guests = [] } =
    forkAt(store, { run, runId: store.runId as Cid }, store.lastHeight() ?? 0)?.state ?? {};
  const known = new Set([
    ...openersOf(run),
    ...[...members, ...guests, ...volunteersIn(store)].map(({ peer }) => peer),
  ]);
  const end = name.replace(/^\W+/, '');
  const [peer, other] = [...known].filter((each) => each.endsWith(end));
  if (peer && !other) return peer;
  throw badOption(
    `--without: ${JSON.stringify(name)} matches ${other ? 'several peers' : 'no peer'} of this run. Copy an id from \`murmur log --summary\`${run.pools ? ", or a volunteer's whole id from its host's `murmur log --volunteers`" : ''}.`,
  );
}

export async function newAmendment(store: Store, run: RunConfig, wish: AmendmentWish): Promise<Amendment> {
  const { fromRound, without: named = [], newSecret, ...chosen } = wish;
  const without = named.map((name) => participantIn(store, run, name));
  for (const peer of chosen.founder ?? []) publicKeyOf(peer);
  if ([...run.founders, ...(chosen.founder ?? [])].every((peer) => without.includes(peer as PeerId)))
    throw badOption('Cannot remove all founders. Name a new one with --founder.');
  const height = store.lastHeight() ?? 0;
  const counts = chosen.weights && forkAt(store, { run, runId: store.runId as Cid }, height)?.state.samples;
  const samples = counts?.reduce((sum, { count }) => sum + count, 0);
  const settings = amendedSettings(run, chosen, without, { height, samples });
  const excluded = new Set([...loadExclusions(store, run).peers(), ...without]);
  return {
    run: store.runId as Cid,
    since: height,
    settings,
    rounds: chosen.rounds ?? null,
    excluded: [...excluded].filter((peer) => !settings.founders.includes(peer)),
    back: fromRound === undefined ? null : await rollBackTo(store, fromRound),
    secret: newSecret ? crypto.getRandomValues(new Uint8Array(32)) : null,
    signatures: [],
  };
}

function parse(text: string): Amendment {
  try {
    return parseAmendment(fromString(text.replace(/[^\w-]/g, ''), 'base64url'));
  } catch {
    throw badOption(
      "Cannot read the amendment. Copy it exactly as the other founder's `murmur amend` printed it, and use the same version of murmur.",
    );
  }
}

/** Checked against this founder's own ledger. */
export async function readAmendment(store: Store, run: RunConfig, text: string): Promise<Amendment> {
  const amendment = parse(text);
  const { since, back, settings } = amendment;
  if (amendment.run !== store.runId)
    throw badOption(
      `The amendment is for run ${amendment.run}, but ${store.directory} is in run ${store.runId}. Let both founders' peers catch up, and create it again.`,
    );
  if (settings.follows || !isAuthentic('amendment', amendment, { run, verify: verifySignature }))
    throw badOption('The amendment has no valid signature of a founder. Ask for it again.');
  if (since > (store.lastHeight() ?? 0))
    throw badOption(
      `The amendment was proposed after round ${since}, which this peer lacks. Start it and let it catch up first.`,
    );
  const missed = loadExclusions(store, run)
    .peers()
    .find((peer) => ![...amendment.excluded, ...settings.founders].includes(peer));
  if (missed)
    throw badOption(`The amendment would readmit ${missed}, which was excluded since. Create it again.`);
  if (back && !isDeepStrictEqual(back, await rollBackTo(store, back.round)))
    throw badOption(
      `The amendment's model of round ${back.round} differs from this peer's. Do not sign it, and compare both ledgers with \`murmur verify\`.`,
    );
  return amendment;
}
