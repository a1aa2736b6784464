import type { CurrentLink } from '@murmuration/run';

/** Who cannot use a link, and what helps; `undefined` if everybody can. */
export function reachInWords({ reach, isUnconfirmed }: CurrentLink): string | undefined {
  if (isUnconfirmed)
    return "No peer has connected to this link's public address since this peer started. If others cannot, check that address and the firewall, or restart with --rendezvous.";
  if (reach === 'public') return undefined;
  const place = reach === 'local' ? 'on the local network' : 'on this machine';
  return `This link works ${place} only: no peer of the run has a known public address (see murmur start --announce).${reach === 'local' ? ' For peers elsewhere, restart with --rendezvous.' : ''}`;
}
