import { type Figure, type Figures, fixed, markdown, outOf, spread } from '../cells.ts';

type Report = Figures & {
  readonly plainSeconds?: readonly Figure[];
  readonly randomSeconds?: readonly Figure[];
  readonly ratesOfTcp?: readonly Figure[];
  readonly fineTuning?: Figures;
};

const connected = (count: Figure, seconds?: readonly Figure[]): string | undefined =>
  seconds && `${outOf(count, seconds.length)}; median ${spread(seconds, 1, 's')}`;

export const table = (report: Report): string =>
  markdown(
    ['Figure', 'Case', 'Result'],
    [
      [
        '`plainConnected`',
        'both routers keep ports; within 5 s',
        connected(report.plainConnected, report.plainSeconds),
      ],
      [
        '`randomConnected`',
        'one symmetric NAT, on alternating sides; within 60 s',
        connected(report.randomConnected, report.randomSeconds),
      ],
      ['`equalRoots`', 'three homes contribute, two of them behind symmetric NAT', report.equalRoots],
      [
        '`throughObserver`',
        "no rendezvous; a late friend's delta is certified within 60 s",
        report.throughObserver && `true, in ${fixed(report.observerSeconds, 0, 's')}`,
      ],
      ['`reconnectSeconds`', 'both routers get new addresses', fixed(report.reconnectSeconds, 1)],
      ['`restartSeconds`', 'the same while the peers are stopped', fixed(report.restartSeconds, 1)],
      [
        '`rateOfTcp`',
        '139 MB of a model, against a forwarded port with BBR; the worse of 0 and 1 % loss',
        spread(report.ratesOfTcp, 2),
      ],
      ['`packetsWhenOff`', 'UDP packets of six restricted peers', report.packetsWhenOff],
      [
        '`fineTuning`',
        'facts that SmolLM2-135M learns from conversations in three homes',
        outOf(report.fineTuning?.right, report.fineTuning?.facts),
      ],
    ],
  );
