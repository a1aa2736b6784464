import { readStore } from '@murmuration/store';
import { PeerError } from '../errors.ts';
import { savedConfig } from '../peer-config.ts';

/**
 * Throws `PeerError` `no-best` for a peer with differential privacy, because the choice of the best round would leak
 * its validation data.
 */
export function checkBestMayLeave(directory: string): void {
  const { privacy } = readStore(directory, savedConfig);
  if (privacy)
    throw new PeerError(
      `Cannot use the best round: ${directory} trains with --privacy, and the best round is chosen by a ` +
        'validation loss without noise, which would leak your data. Omit --best.',
      { code: 'no-best', directory },
    );
}
