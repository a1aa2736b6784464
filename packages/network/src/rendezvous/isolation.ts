import { reachOf } from '../addresses/address.ts';
import type { DialReport } from '../connections/redial.ts';

/** Why a node has no peer. The first two are for links without rendezvous. */
export type Isolation =
  | 'private-addresses'
  | 'no-answer'
  | 'rendezvous-off'
  | 'rendezvous-unavailable'
  | 'dht-unreachable'
  | 'nobody-online'
  | 'symmetric-nat'
  | 'punch-failed'
  | 'handshake-failed'
  | 'refused'
  | 'excluded';

/** Whether a dial met no peer of the run, and no proxy or certificate that explains it. */
export const isUnanswered = ({ outcome, obstacle, proxy }: DialReport): boolean =>
  !obstacle && !proxy && ['silent', 'refused', 'no-route', 'other-peer'].includes(outcome);

/** `undefined` where the dials' own outcomes say more. */
export function isolationOf(dialled: readonly DialReport[]): Isolation | undefined {
  if (!dialled.every(isUnanswered)) return undefined;
  const reaches = dialled.map(({ address }) => reachOf(address));
  if (reaches.includes('public')) return 'no-answer';
  return reaches.includes('local') ? 'private-addresses' : undefined;
}
