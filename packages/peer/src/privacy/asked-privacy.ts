import type { RunConfig } from '@murmuration/base';
import { defaultUnit, type Guarantee, isAtLeast } from '@murmuration/privacy';
import { askedInWords } from '@murmuration/protocol';
import { PeerError } from '../errors.ts';
import { type PeerConfig, takesJobs, trainsWith } from '../peer-config.ts';

/**
 * What the run requires, for a peer whose owner has named no guarantee; the run's unit, where the owner has named no unit.
 * `undefined` if the peer's own setting stands. `given` is the option of this start, with `null` for `--privacy none`.
 */
export function adoptedPrivacy(
  { privacy }: Pick<RunConfig, 'privacy'>,
  config: PeerConfig,
  given: Guarantee | null | undefined,
): Guarantee | undefined {
  const [asked, own] = [privacy?.asked, config.privacy];
  if (!asked || !trainsWith(config) || takesJobs(config) || given === null) return undefined;
  const { unit = defaultUnit } = asked;
  if (!own) return { ...asked, unit };
  return own.unit === defaultUnit && unit !== defaultUnit ? { ...own, unit } : undefined;
}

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
