import type { CurrentLink } from '@murmuration/run';

/** Who cannot use a link, and what helps; `undefined` if everybody can. */
export function reachInWords(reach: CurrentLink['reach']): string | undefined {
  if (reach === 'public') return undefined;
  const place = reach === 'local' ? 'on the local network' : 'on this machine';
  return `This link works ${place} only: no peer of the run has a known public address (see murmur start --announce).`;
}
