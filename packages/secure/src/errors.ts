import { FactError } from '@murmuration/base';

/** A secure sum cannot be made or read. */
export class SecureError extends FactError<
  /** The list of sites is too short or too long, repeats a site, or lacks this one. */
  | 'bad-sites'
  /** A message is malformed, of another run, or not signed by a listed site. */
  | 'bad-message'
  /** The masks do not cancel: a site did not follow the protocol. */
  | 'bad-masks'
  /** This site has already given another answer to the query. */
  | 'other-answer'
> {}

export const badMessage = (problem: string): SecureError =>
  new SecureError(`Invalid message of secure aggregation: ${problem}.`, { code: 'bad-message' });

export const badMasks = (): SecureError =>
  new SecureError(
    'Cannot add the masked vectors: the masks do not cancel, so a site does not follow the protocol. Check that all sites run the same version of murmur.',
    { code: 'bad-masks' },
  );
