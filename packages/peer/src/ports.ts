import { AsyncLocalStorage } from 'node:async_hooks';
import { createEngine } from '@murmuration/engine';
import { createNetwork } from '@murmuration/network';
import { type Clock, systemClock } from './clock.ts';

/** What a peer needs of the world, beside its data directory. */
export interface Ports {
  readonly clock: Clock;
  readonly createNetwork: typeof createNetwork;
  readonly createEngine: typeof createEngine;
}

const given = new AsyncLocalStorage<Partial<Ports>>();

/** Peers that `work` starts receive these ports, also through `train` and `join`, whose signatures are public. */
export const withPorts = <Result>(ports: Partial<Ports>, work: () => Result): Result =>
  given.run(ports, work);

/** Read once, where a peer is created. From there on the ports are passed as arguments. */
export const currentPorts = (): Ports => ({
  clock: systemClock,
  createNetwork,
  createEngine,
  ...given.getStore(),
});
