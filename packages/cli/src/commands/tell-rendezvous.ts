import type { RunLink } from '@murmuration/run';
import { printError } from '../print-error.ts';
import { rendezvousInWords } from '../words/rendezvous-in-words.ts';

/** For commands that visit a link's run without a peer's own output. */
export async function tellRendezvous(
  { peers }: Pick<RunLink, 'peers'>,
  mdns: boolean | undefined,
): Promise<boolean> {
  const { consentedNodes } = await import('@murmuration/peer');
  const { rendezvousHosts } = await import('@murmuration/network');
  const nodes = rendezvousHosts(consentedNodes({ bootstrap: peers, mdns }));
  if (nodes.length > 0) printError(rendezvousInWords(nodes, '--no-mdns'));
  return nodes.length > 0;
}
