import { byKey, type Figures } from '../cells.ts';

export const table = (report: Figures): string =>
  byKey(report, [
    ['rounds', 'Certified rounds'],
    ['kills', 'Peers killed'],
    ['equalRoots', 'All ledgers are complete and identical'],
    ['lostRounds', 'Certified rounds that were lost or changed'],
    ['contradictedVotes', 'Equivocations'],
    ['secondsWithoutRound', 'Longest time from a kill to a certified round', 1],
  ]);
