/** Four hosts and a changing crowd in the simulator, beside the same run with 100 volunteers. */
import { minute, second } from '@murmuration/base';
import { calm, type Scenario, simulate } from '../../../packages/simulator/src/index.ts';

const roundMs = 5 * minute;
const hourMs = 60 * minute;

export interface SimulatedCrowd {
  readonly simulatedVolunteers: number;
  readonly mergedPercent: number;
  readonly bytesRatio: number;
  readonly crowds: readonly Readonly<Record<string, number>>[];
}

function scenarioOf(count: number, hours: number): Scenario {
  return {
    ...calm,
    seed: `crowd ${count}`,
    // Beside the crowd, two volunteers with a full replica verify every root.
    guests: [0, hours / 2].map((hour) => ({ atMs: second + hour * hourMs, uninvited: true })),
    rounds: Math.ceil((hours * hourMs) / roundMs),
    latency: { medianMs: 50, sigma: 0.6 },
    training: [20 * second, 2 * minute],
    execution: [second, 3 * second],
    settings: {
      pools: { roundMs, anonymousShare: 0.2 },
      round: {
        steps: 20,
        overlapSteps: 20,
        graceMs: 30 * second,
        durationMaxMs: 2 * roundMs,
        viewTimeoutMs: 30 * second,
      },
    },
    crowd: {
      // A vanished volunteer holds its place for two more rounds.
      places: 280,
      volunteers: [
        {
          count,
          arrival: [second, roundMs],
          visitMs: 4 * hourMs,
          training: { medianMs: 2 * roundMs, sigma: 1 },
          // 2.1 MB at 5 Mbit/s.
          upload: { medianMs: 3_400, sigma: 1 },
        },
      ],
    },
    limitMs: 2 * hours * hourMs + hourMs,
  };
}

function measure(count: number, hours: number) {
  const { crowd, problems, scenario } = simulate(scenarioOf(count, hours));
  if (!crowd || problems.length > 0) throw new Error(`${count} volunteers: ${problems.join('; ')}`);
  const figures = {
    mergedPercent: (100 * crowd.tokensMerged) / crowd.tokensTrained,
    activePercent: (100 * crowd.deltasMerged) / crowd.volunteerRounds,
    volunteerBytes: crowd.bytes / crowd.volunteerRounds,
    ledgerBytes: crowd.ledgerBytes / scenario.rounds,
  };
  console.log(
    `| ${count} | ${Object.values(figures)
      .map((value) => value.toFixed(1))
      .join(' | ')} |`,
  );
  return { volunteers: count, ...figures };
}

export function measureSimulatedCrowd(
  hours: number,
  [fewVolunteers, manyVolunteers]: readonly [number, number] = [100, 1_000],
): SimulatedCrowd {
  console.log(
    "| volunteers | tokens merged, % | rounds with a delta, % | a volunteer's bytes a round | the ledger's |",
  );
  const few = measure(fewVolunteers, hours);
  const many = measure(manyVolunteers, hours);
  const ratio = Math.max(many.volunteerBytes / few.volunteerBytes, many.ledgerBytes / few.ledgerBytes);
  return {
    simulatedVolunteers: manyVolunteers,
    mergedPercent: Number(many.mergedPercent.toFixed(1)),
    bytesRatio: Number(ratio.toFixed(3)),
    crowds: [few, many],
  };
}
