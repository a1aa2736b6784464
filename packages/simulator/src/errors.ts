import { FactError } from '@murmuration/base';

/** A simulation cannot run. */
export class SimulatorError extends FactError<
  /** The scenario is invalid. */
  'bad-scenario'
> {}

/** An error of the code under test ends the simulation. */
export function rethrow(error: unknown): never {
  throw error;
}
