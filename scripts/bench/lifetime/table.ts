import { type Figures, fixed, markdown, spread } from '../cells.ts';

export const table = (report: Figures & { readonly restartRatios?: readonly number[] }): string =>
  markdown(
    ['Key', 'Meaning', 'Result'],
    [
      [
        '`restartRatios`',
        'Time from `murmur start` to the first announced delta, against a ledger of 1,024 rounds; median and range of three turns',
        spread(report.restartRatios, 2),
      ],
      ['`restartMB`', 'Peak memory of peer and engine together until then', fixed(report.restartMB)],
      ['`youngRestartMB`', 'The same with the short ledger', fixed(report.youngRestartMB)],
      [
        '`joinSeconds`',
        'From `murmur join` with an ordinary link to the first delta on a recent round',
        fixed(report.joinSeconds),
      ],
      [
        '`amendPauseSeconds`',
        'From `murmur amend` until all three have certified a round of the successor',
        report.amendPauseSeconds,
      ],
      ['`weightsDownloaded`', 'For that amendment', report.weightsDownloaded],
      ['`rollbackExact`', 'The parameters equal those of the named round, bit for bit', report.rollbackExact],
      ['`oldLinkRefused`', 'After the new secret', report.oldLinkRefused],
    ],
  );
