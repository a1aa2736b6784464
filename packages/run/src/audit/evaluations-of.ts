/** What members found about the common model on the run's evaluation sets, and which states founders released. */
import type { PeerId, RunConfig } from '@murmuration/base';
import { knownResults, lastStatus, releasesIn } from '@murmuration/peer';
import { holdOf, type NamedResult, nameResults, quorumOf } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';

/** The evaluation results that members agreed on for a round. */
export interface EvaluatedRound {
  readonly round: number;
  readonly results: readonly NamedResult[];
}

/** A round that founders have signed as a release, with its evaluation results. */
export interface ReleasedRound extends EvaluatedRound {
  readonly signers: readonly {
    readonly founder: PeerId;
    /** The founder's review of results beyond a limit; may be empty, like `note`. */
    readonly reviewed: string;
    readonly note: string;
    /** By the founder's clock. */
    readonly timeMs: number;
  }[];
  /** Whether members agreed on the results. Those of a run's last state are the founders' own. */
  readonly isAgreed: boolean;
  /** The number of founder signatures required for `isValid`. */
  readonly needed: number;
  readonly isValid: boolean;
}

/** A run's evaluation results and releases. */
export interface RunEvaluations {
  /** Rounds from one measurement to the next. */
  readonly every: number;
  /** The newest that a quorum agreed on; `null` before the first. */
  readonly newest: EvaluatedRound | null;
  /**
   * Results beyond a limit; they block releases until later results pass, or founders review and release this round.
   */
  readonly held: { readonly round: number; readonly beyond: readonly NamedResult[] } | null;
  /** A later round without agreed results: how many members have evaluated it, and how many are required. */
  readonly waiting: { readonly round: number; readonly measured: number; readonly needed: number } | null;
  /** The newest first. */
  readonly releases: readonly ReleasedRound[];
}

/** `undefined` for a run that evaluates nothing. The folder's peer may be running. */
export function evaluationsOf(
  store: Pick<Store, 'getSetting' | 'directory' | 'entries'>,
  run: RunConfig,
): RunEvaluations | undefined {
  if (!run.evaluation) return undefined;
  const { agreed, waiting } = knownResults(store);
  const [newest, hold] = [agreed.at(-1), holdOf(run, agreed)];
  const releases = releasesIn(store, run);
  const isHeld = hold && !releases.some(({ height, isValid }) => isValid && height >= hold.height);
  const voters = lastStatus(store)?.status.voters ?? run.founders.length;
  return {
    every: run.evaluation.every,
    newest: newest ? { round: newest.height, results: nameResults(run, newest.values) } : null,
    held: isHeld ? { round: hold.height, beyond: hold.beyond } : null,
    waiting: waiting && {
      round: waiting.height,
      measured: waiting.peers.length,
      needed: quorumOf(run.quorum, voters),
    },
    releases: releases.map(({ height, values, signers, isValid }) => ({
      round: height,
      results: nameResults(run, values),
      signers: signers.map(({ number, ...signer }) => ({ ...signer, timeMs: number })),
      isAgreed: agreed.some((results) => results.height === height),
      needed: run.invitationSignatures,
      isValid,
    })),
  };
}

/** The evaluation results and release status of a round's model. */
export interface StateEvaluation {
  /** Its results, those of its release if there is one; or those of the last evaluated state before it. */
  readonly evaluated: EvaluatedRound | null;
  /** Its release, and the round of the newest one, if this folder has its state. */
  readonly release: ReleasedRound | null;
  readonly newestRelease: number | null;
}

/** `undefined` for a run that evaluates nothing. */
export function stateEvaluation(
  store: Pick<Store, 'getSetting' | 'directory' | 'entries' | 'evaluatedState'>,
  run: RunConfig,
  round: number,
): StateEvaluation | undefined {
  const releases = evaluationsOf(store, run)?.releases.filter(({ isValid }) => isValid);
  if (!releases) return undefined;
  const newest = knownResults(store).agreed.findLast(({ height }) => height <= round);
  const evaluated = newest ? { round: newest.height, results: nameResults(run, newest.values) } : null;
  const release = releases.find((one) => one.round === round) ?? null;
  const [{ round: newestRelease = 0 } = {}] = releases;
  return {
    evaluated: release ? { round, results: release.results } : evaluated,
    release,
    newestRelease: newestRelease && store.evaluatedState(newestRelease) ? newestRelease : null,
  };
}
