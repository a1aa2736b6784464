import { type Figures, fixed, markdown, outOf, times } from '../cells.ts';

export function table(report: Figures & { readonly crowds?: readonly Figures[] }): string {
  const simulated = markdown(
    [
      'simulated volunteers',
      'tokens merged',
      'merged deltas per volunteer and round',
      "a volunteer's bytes per round",
      "the ledger's",
    ],
    (report.crowds ?? []).map((crowd) => [
      fixed(crowd.volunteers),
      fixed(crowd.mergedPercent, 1, '%'),
      fixed(times(crowd.activePercent, 0.01), 2),
      fixed(crowd.volunteerBytes),
      fixed(crowd.ledgerBytes),
    ]),
  );
  const others = markdown(
    ['part', 'figure', 'result'],
    [
      ['`real`', 'every survivor computed the same last state', report.equalRoots],
      ['`real`', "rounds until the killed host's volunteers had a new one", report.roundsToNewHost],
      ['`real`', 'volunteers merged afterwards', outOf(report.mergedAfterKill, report.realVolunteers)],
      ['`real`', "share of the blocks' bytes that neighbors sent", fixed(report.neighborPercent, 0, '%')],
      ['`gate`', 'rounds of 256 peers in pools to the same loss, against 16 peers', report.roundsRatio],
      [
        '`gate`',
        "added loss of slow invited volunteers' language",
        fixed(report.slowLanguagePercent, 1, '%'),
      ],
      ['`gate`', 'the same if they are anonymous', fixed(report.anonymousLanguagePercent, 1, '%')],
    ],
  );
  return `${simulated}\n\n${others}`;
}
