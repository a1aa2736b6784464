import { FactError } from '@murmuration/base';

/** Differential privacy cannot be configured. */
export class PrivacyError extends FactError<
  /** The privacy guarantee or a DP-SGD setting is invalid. */
  'bad-settings'
> {}
