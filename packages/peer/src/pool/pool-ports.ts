/** A real peer's side of a pool: its key, store, network and engine. */

import type { FullEngine } from '@murmuration/engine';
import type { RoundLoop } from '@murmuration/session';
import {
  type HostPorts,
  Register,
  type RegisteredVolunteer,
  type VolunteerPorts,
} from '@murmuration/session';
import { type Store, verifySignature } from '@murmuration/store';
import { readCommand } from '../commands/commands.ts';
import { attempt } from '../connecting/attempt.ts';
import type { EngineScope } from '../running/engine-attachment.ts';
import { VolunteerScores, type VolunteerScoresComponents } from './volunteer-scores.ts';

type PoolComponents = Pick<EngineScope, 'store' | 'network' | 'onEvent'> & Partial<Pick<HostPorts, 'rates'>>;

const storedAs = (store: Store, key: string): Pick<HostPorts, 'load' | 'save'> => ({
  load: () => store.getSetting(key),
  save: (bytes) => store.putSetting(key, bytes),
});

const registerIn = (store: Store): NonNullable<HostPorts['register']> => ({
  ...storedAs(store, 'pool-volunteers'),
  readmissions: () => readCommand(store.directory, 'readmissions'),
});

export const volunteersIn = (store: Store): readonly RegisteredVolunteer[] =>
  new Register(registerIn(store)).list();

export const formerVolunteersOf = (
  loop: RoundLoop | undefined,
): NonNullable<RoundLoop['host']>['formerVolunteers'] =>
  (loop?.volunteer ?? loop?.host)?.formerVolunteers ?? [];

export const hostPortsOf = (
  { store, network, onEvent, rates = () => ({}) }: PoolComponents,
  scoring: VolunteerScoresComponents,
  places = 0,
): HostPorts => ({
  role: 'host',
  places,
  rates,
  sign: (message) => store.identity.sign(message),
  verify: verifySignature,
  onMerged: new VolunteerScores(scoring).onMerged,
  register: registerIn(store),
  onEvicted: (peer, terms) => onEvent({ kind: 'evicted', peer, ...terms }),
  ...storedAs(store, 'pool-totals'),
  pull: (from, blob, bytesMax, cancellation) =>
    attempt(cancellation, (signal) => network.pull(from, blob, { bytesMax, signal })),
  addressesOf: (volunteer) => network.addressesOf(volunteer),
});

export const volunteerPortsOf = (
  { store, network, onEvent }: PoolComponents,
  engine: FullEngine,
): VolunteerPorts => ({
  role: 'volunteer',
  verify: verifySignature,
  handOver: (blob) => engine.handOver(blob),
  onStatus: (status) => onEvent({ kind: 'volunteer', ...status }),
  ...storedAs(store, 'receipts'),
  ask: (member, request, cancellation) =>
    attempt(cancellation, (signal) => network.askPool(member, request, { signal })),
  useSources: (sources) => network.useSources(sources),
  onOtherRun: (member) => void network.exchangeNotices(member).catch(() => undefined),
});
