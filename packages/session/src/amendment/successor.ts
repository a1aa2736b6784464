import { originOf, type RunConfig } from '@murmuration/base';
import {
  type Amendment,
  differencesOf,
  isSameSuccession,
  type Succession,
  successionTo,
  successorOf,
  whyUnamendable,
} from '@murmuration/protocol';
import type { AmendmentPorts, NamedRun } from './ports.ts';

/** The settings that a succession names, if this ledger gives them for the amendment. */
export function matchingSuccessor(
  forkAt: AmendmentPorts['forkAt'],
  run: NamedRun,
  amendment: Amendment,
  succession: Succession,
): RunConfig | undefined {
  const fork = succession.height < amendment.since ? undefined : forkAt(run, succession.height);
  const successor = fork && successorOf(run, amendment, fork);
  return successor && isSameSuccession(succession, successionTo(run.runId, successor))
    ? successor
    : undefined;
}

export function whyNoSuccessor(
  current: NamedRun,
  succession: Succession,
  successor: RunConfig,
): string | undefined {
  const { follows } = successor;
  const continues =
    follows?.origin === originOf(current) &&
    isSameSuccession(succession, successionTo(follows.run, successor)) &&
    follows.height > (current.run.follows?.height ?? 0);
  const fixed = differencesOf(current.run, successor).find(({ follow }) => follow === 'never');
  return continues
    ? (whyUnamendable(current.run) ?? (fixed && `${fixed.setting} cannot change`))
    : 'its settings continue another run or round';
}
