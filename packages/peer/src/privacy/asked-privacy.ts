import type { RunConfig } from '@murmuration/base';
import { isAtLeast } from '@murmuration/privacy';
import { askedInWords } from '@murmuration/protocol';
import { PeerError } from '../errors.ts';
import { type PeerConfig, trainsWith } from '../peer-config.ts';

/** Throws `PeerError` `privacy-asked` where the run would not count this peer's work: before it trains for nothing. */
export function checkAskedPrivacy({ privacy }: Pick<RunConfig, 'privacy'>, config: PeerConfig): void {
  const asked = privacy?.asked;
  if (!asked || !trainsWith(config) || (config.privacy && isAtLeast(config.privacy, asked))) return;
  const got = config.privacy ? askedInWords(config.privacy) : 'none';
  throw new PeerError(
    `This run requires differential privacy of ${askedInWords(asked)} or stronger, and this peer has ` +
      `${got}. Add --privacy ${askedInWords(asked)}, or --observer to follow the run without training.`,
    { code: 'privacy-asked', asked },
  );
}
