/** Question `crowd`: does the work of many volunteers reach the model, and at what cost to each? */
import { parseArgs } from 'node:util';
import type { Sides } from '../record.ts';

/** Longer than a visit, so that every volunteer is replaced. */
const hoursDefault = 6;
const quick = {
  hours: 0.25,
  simulated: [10, 30],
  real: { volunteers: 4, rounds: 9, roundMs: 3_000 },
} as const;

const parts: Readonly<Record<string, (hours: number, isQuick: boolean) => Promise<object>>> = {
  simulated: async (hours, isQuick) =>
    (await import('./simulated.ts')).measureSimulatedCrowd(hours, isQuick ? quick.simulated : undefined),
  real: async (_, isQuick) => (await import('./real.ts')).measureRealCrowd(isQuick ? quick.real : {}),
  gate: async (_, isQuick) => (await import('./gate.ts')).measureGate({ quick: isQuick }),
};

export async function bench(args: readonly string[], recorded: Sides): Promise<object> {
  const { values } = parseArgs({
    args: [...args],
    options: {
      parts: { type: 'string' },
      hours: { type: 'string' },
      quick: { type: 'boolean', default: false },
    },
  });
  const names = values.parts?.split(',') ?? Object.keys(parts);
  const hours = Number(values.hours ?? (values.quick ? quick.hours : hoursDefault));
  if (!names.every((name) => Object.hasOwn(parts, name)))
    throw new Error(`--parts: expected some of ${Object.keys(parts)}, got ${values.parts}`);
  if (!(hours > 0 && hours <= 24))
    throw new Error(`--hours: expected a positive number up to 24, got ${values.hours}`);
  const figures = {};
  for (const name of names) {
    const found = await recorded.once(name, async () => parts[name]?.(hours, values.quick));
    console.log(name, found);
    Object.assign(figures, found);
  }
  return figures;
}
