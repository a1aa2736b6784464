import { AsyncLocalStorage } from 'node:async_hooks';
import { createEngine } from '@murmuration/engine';
import type { NetworkComponents } from '@murmuration/network';
import {
  createRunNetwork,
  type FeedNetwork,
  type PoolNetwork,
  type PoolNetworkInit,
} from '@murmuration/network';
import { type Clock, systemClock } from './clock.ts';

export type RunNetwork = PoolNetwork & FeedNetwork;

/** What a peer needs of the world, beside its data directory. */
export interface Ports {
  readonly clock: Clock;
  createNetwork(init: PoolNetworkInit, components: NetworkComponents): Promise<RunNetwork>;
  readonly createEngine: typeof createEngine;
}

const given = new AsyncLocalStorage<Partial<Ports>>();

/** Peers that `work` starts receive these ports, also through `train` and `join`, whose signatures are public. */
export const withPorts = <Result>(ports: Partial<Ports>, work: () => Result): Result =>
  given.run(ports, work);

/** Read by the public functions, such as `createPeer`. From there on the ports are passed as arguments. */
export const currentPorts = (): Ports => ({
  clock: systemClock,
  createNetwork: createRunNetwork,
  createEngine,
  ...given.getStore(),
});
