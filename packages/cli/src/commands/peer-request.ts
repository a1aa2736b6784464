import { computeSettingsOf, type TextSettings } from '@murmuration/base';
import { readSites } from '@murmuration/peer';
import type { PeerRequest } from '@murmuration/run';
import { limitsChangeOf } from '../words/limits-from-words.ts';
import { dataSettingsIn, type PeerOptions } from './options.ts';
import { tlsOf } from './tls-options.ts';

/** Programs and scripts wait for the end of the command; people see that it keeps running. */
function servingOf({ untilEnd, json }: PeerOptions): Pick<PeerRequest, 'serves'> {
  if (untilEnd !== undefined) return { serves: !untilEnd };
  return !json && process.stdout.isTTY ? { serves: true } : {};
}

/** `--no-…` removes a saved value. */
const orNone = <Value>(value: Value | false): Value | null => (value === false ? null : value);

const removedColumnsOf = (
  options: { readonly [Key in keyof TextSettings]?: unknown },
): Partial<PeerRequest> => ({
  ...(options.field === false && { field: null }),
  ...(options.field === false &&
    !options.promptField &&
    !options.answerField && { promptField: null, answerField: null }),
  ...(options.field === false && !options.languages && { languages: null }),
  ...(options.speaker === false && { speaker: null }),
});

function rendezvousOf({
  rendezvous,
  rendezvousNode: rendezvousNodes,
  rendezvousServe,
}: PeerOptions): Partial<PeerRequest> {
  if (rendezvous === false) return { rendezvous, rendezvousNodes: [], rendezvousServe: null };
  return {
    rendezvous: rendezvousNodes || rendezvousServe ? true : rendezvous,
    rendezvousNodes,
    rendezvousServe,
  };
}

/** What the command line omits stays as it was saved. */
export const peerRequestOf = (options: PeerOptions): PeerRequest => ({
  directory: options.store,
  ...servingOf(options),
  handsOver: true,
  alwaysOn: options.alwaysOn,
  pool: options.pool,
  limits: limitsChangeOf(options),
  nickname: orNone(options.nickname),
  data: options.data,
  ...dataSettingsIn(options),
  ...removedColumnsOf(options),
  confirmData: options.confirmData,
  evaluate: options.evaluate === false ? [] : options.evaluate,
  listen: options.listen,
  announce: options.announce,
  tls: tlsOf(options),
  privacy: orNone(options.privacy),
  sites: options.sites === undefined ? undefined : readSites(options.sites),
  plan: options.plan,
  privacyUnits: options.privacyUnits,
  privacyNewCohort: options.privacyNewCohort,
  privacySpent: options.privacySpent,
  ...(options.fork && { fork: true }),
  ...(options.discardUnsent && { discardUnsent: true }),
  ...computeSettingsOf(options),
  set: options.set,
  trainer: orNone(options.trainer),
  launch: options.launch,
  archive: options.archive,
  retention: options.retention,
  patience: orNone(options.patience),
  role: options.observer === undefined ? undefined : options.observer ? 'observer' : 'guest',
  allow: orNone(options.allow),
  mdns: options.mdns,
  ...rendezvousOf(options),
  dht: options.dht,
});
