/** Flower's side of the comparison. */
import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { model } from '../../../packages/cli/src/demo/defaults.ts';
import { type Outcome, printOutcome } from './outcome.ts';
import type { Texts } from './texts.ts';

interface FlowerSettings {
  readonly roundSeconds: number;
  readonly rate: number;
}

type FlowerOutcome = Outcome & FlowerSettings;

/** The time is divided into so many rounds: 3, 10 and 30 s in four minutes. */
const roundCounts = [80, 24, 8] as const;
/** Round lengths are compared at the first learning rate. The best one is tried with the others too. */
const [usualRate, ...otherRates] = [2e-3, 1e-3, 4e-3] as const;
/** Starting five processes and evaluating takes less than this. */
const slackSeconds = 600;

const pathOf = (name: string): string => fileURLToPath(new URL(name, import.meta.url));

const bestOf = (outcomes: readonly FlowerOutcome[]): FlowerOutcome =>
  outcomes.reduce((best, each) => (each.bitsPerByte < best.bitsPerByte ? each : best));

/** The best of five trainings. Without `searches`, one with the settings that won in README.md. */
export function bestOfFlower(
  python: string,
  texts: Texts,
  seconds: number,
  searches: boolean,
): FlowerOutcome {
  function train(settings: FlowerSettings): FlowerOutcome {
    const job = JSON.stringify({ ...texts, model, seconds, ...settings });
    const output = execFileSync(python, ['-B', pathOf('fedavg.py'), job], {
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'inherit'],
      timeout: 1_000 * (seconds + slackSeconds),
      env: { ...process.env, PYTHONPATH: pathOf('../large/torch'), FLWR_TELEMETRY_ENABLED: '0' },
    });
    const outcome = JSON.parse(output) as Outcome;
    printOutcome(`Flower, rounds of ${settings.roundSeconds.toFixed(1)} s, rate ${settings.rate}`, outcome);
    return { ...outcome, ...settings };
  }
  if (!searches) return train({ roundSeconds: seconds / roundCounts[0], rate: usualRate });
  const first = bestOf(roundCounts.map((count) => train({ roundSeconds: seconds / count, rate: usualRate })));
  return bestOf([first, ...otherRates.map((rate) => train({ roundSeconds: first.roundSeconds, rate }))]);
}
