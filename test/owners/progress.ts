/** Once the faults have ended, each peer certifies another round, or its status gives a true reason why it cannot. */
import type { Finding } from '@murmuration/run';
import { openStore } from '@murmuration/store';
import { readFindings } from '../../packages/run/src/monitor/read-findings.ts';
import { readStatus } from '../../packages/run/src/monitor/status.ts';
import { runOf } from '../../packages/run/src/run-of.ts';
import type { Owner } from './owner.ts';

/** What `murmur status` reports. */
export async function findingsOf({ directory }: Owner): Promise<readonly Finding[]> {
  const store = openStore({ directory, readOnly: true });
  try {
    const { run, runId } = await runOf(store);
    return readFindings(store, run, readStatus(store, runId, run));
  } finally {
    store.close();
  }
}

/** A private peer declines rendezvous, so behind a NAT it is cut off. */
export const isAway = ({ hasVanished, isExcluded, machine, witness }: Owner): boolean =>
  hasVanished ||
  isExcluded ||
  (machine.isBehindNat && witness.status?.surroundings.isolation === 'rendezvous-off');
const cannotTrain = (owner: Owner): boolean =>
  isAway(owner) || owner.witness.status?.privacy?.roundsLeft === 0;

/** To name a peer that is online and willing explains nothing. */
function isTrue(finding: Finding, owner: Owner): boolean {
  const { owners } = owner.group;
  const named = owners.filter(({ witness }) => 'peers' in finding && finding.peers.includes(witness.id!));
  switch (finding.kind) {
    case 'members-missing':
      return finding.stops && named.some(isAway);
    case 'sites-missing':
      return named.some(isAway);
    case 'alone':
      // A restored founder cannot take back an exclusion that it has yet to learn of.
      if (finding.isExcluded) return owner.wasExcluded && owner.group.journal.exercised.has('restore');
      return owners.some(isAway);
    case 'too-few-peers':
      return owners.some(isAway);
    case 'resting':
      if (finding.reason === 'site-absent')
        return owners.some((each) => cannotTrain(each) || each.wasExcluded);
      return finding.reason === 'restored' && owners.some((each) => isAway(each) || each.wasExcluded);
    case 'no-place':
      return cannotTrain(owners[0] as Owner) || owners[0]?.witness.status?.rests?.reason === 'restored';
    case 'no-trainer':
      if (finding.budgets && 'sites' in owner.options) return owners.some(cannotTrain);
      return owners.every((each) => cannotTrain(each) || each.witness.status?.volunteer);
    default:
      return false;
  }
}

export async function isSettled(owner: Owner, newestRound: number): Promise<boolean> {
  const { witness, group } = owner;
  const hasFollowed = !group.successor || witness.runId === group.successor || group.owners.some(isAway);
  if (!group.link || isAway(owner) || witness.hasFinished || (hasFollowed && witness.round > newestRound))
    return true;
  // A restored host waits only briefly for a volunteer that its backup lacks, whose status then reports the fork.
  if (witness.status?.volunteer?.isForked) return group.journal.exercised.has('restore');
  if (!owner.wasExcluded && !group.owners.some(cannotTrain)) return false;
  // A newcomer that has reached nobody lacks the run's settings. Its status lists the addresses that it dials.
  if (witness.status?.phase === 'starting' && witness.round === 0) return isAway(group.owners[0] as Owner);
  return (await findingsOf(owner).catch(() => [])).some((finding) => isTrue(finding, owner));
}

/** Whether an honest peer that could train is still without a part in the model. All sites are in every sum. */
export const isLeftWaiting = (owner: Owner): boolean =>
  !owner.witness.hasContributed &&
  !cannotTrain(owner) &&
  !owner.witness.status?.volunteer?.isForked &&
  !('sites' in owner.options);
