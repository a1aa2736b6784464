import type { RunConfig } from '@murmuration/base';
import { isAtLeast } from '@murmuration/privacy';
import { askedInWords } from '@murmuration/protocol';
import { PeerError } from '../errors.ts';
import { type PeerConfig, trainsWith } from '../peer-config.ts';

/**
 * Throws `PeerError` `privacy-asked` where the run would not count this peer's work: before it trains for nothing.
 * `bad-settings` where the run would need what differential privacy does not cover.
 */
export function checkAskedPrivacy(
  { privacy, trusted }: Pick<RunConfig, 'privacy' | 'trusted'>,
  config: PeerConfig,
): void {
  if (trusted?.earlyStopping && config.privacy && trainsWith(config))
    throw new PeerError(
      '--privacy needs a run of fixed length. ' +
        'This run uses early stopping, and its validation losses would leak your data. ' +
        'Ask the founder for a run created with `murmur train --rounds N`.',
      { code: 'bad-settings' },
    );
  const asked = privacy?.asked;
  if (!asked || !trainsWith(config) || (config.privacy && isAtLeast(config.privacy, asked))) return;
  const got = config.privacy ? askedInWords(config.privacy) : 'none';
  throw new PeerError(
    `This run requires differential privacy of ${askedInWords(asked)} or stronger, and this peer has ` +
      `${got}. Add --privacy ${askedInWords(asked)}, or --observer to follow the run without training.`,
    { code: 'privacy-asked', asked },
  );
}
