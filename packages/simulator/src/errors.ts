import { FactError } from '@murmuration/base';

/** A simulation cannot run. */
export class SimulatorError extends FactError<
  /** The scenario is invalid. */
  'bad-scenario'
> {}
