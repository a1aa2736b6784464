/** Question `crowd`: does the work of many volunteers reach the model, and at what cost to each? */
import { parseArgs } from 'node:util';

/** Longer than a visit, so that every volunteer is replaced. */
const hoursDefault = 6;

const parts: Readonly<Record<string, (hours: number) => Promise<object>>> = {
  simulated: async (hours) => (await import('./simulated.ts')).measureSimulatedCrowd(hours),
  real: async () => (await import('./real.ts')).measureRealCrowd(),
  gate: async () => (await import('./gate.ts')).measureGate(),
};

export async function bench(args: readonly string[]): Promise<object> {
  const { values } = parseArgs({
    args: [...args],
    options: { parts: { type: 'string' }, hours: { type: 'string' } },
  });
  const names = values.parts?.split(',') ?? Object.keys(parts);
  const hours = Number(values.hours ?? hoursDefault);
  if (!names.every((name) => Object.hasOwn(parts, name)))
    throw new Error(`--parts: expected some of ${Object.keys(parts)}, got ${values.parts}`);
  if (!(hours > 0 && hours <= 24))
    throw new Error(`--hours: expected a positive number up to 24, got ${values.hours}`);
  const figures = {};
  for (const name of names) {
    const found = await parts[name]?.(hours);
    console.log(name, found);
    Object.assign(figures, found);
  }
  return figures;
}
