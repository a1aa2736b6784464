import { resolve } from 'node:path';
import { computeSettingsOf, type TextSettings } from '@murmuration/base';
import { type PeerConfigInput, readSites } from '@murmuration/peer';
import { limitsChangeOf, orNone, type PeerRequest } from '@murmuration/run';
import { badOption } from '@murmuration/system/command';
import { dataSettingsIn, type PeerOptions } from './options.ts';

/** Programs and scripts wait for the end of the command; people see that it keeps running. */
function servingOf({ untilEnd, json }: PeerOptions): Pick<PeerRequest, 'serves'> {
  if (untilEnd !== undefined) return { serves: !untilEnd };
  return !json && process.stdout.isTTY ? { serves: true } : {};
}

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

/** Throws `CliError` `bad-option` for a certificate that would not be used. */
function tlsOf({ tlsCert, tlsKey, listen }: PeerOptions): PeerConfigInput['tls'] {
  if (tlsCert === undefined && tlsKey === undefined) return undefined;
  if (tlsCert === undefined) throw badOption('--tls-key needs its certificate. Pass --tls-cert, too.');
  if (!listen?.some((address) => /\/(tls\/ws|wss)\b/.test(address)))
    throw badOption('--tls-cert is for secure WebSockets. Pass --listen /ip4/0.0.0.0/tcp/443/tls/ws, too.');
  return { cert: resolve(tlsCert), ...(tlsKey !== undefined && { key: resolve(tlsKey) }) };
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
