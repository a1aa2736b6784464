import { FactError } from '@murmuration/base/start';

/** A command failed. The library does not throw this class. */
export class CliError extends FactError<
  /** An option is invalid, missing or in conflict with another. */
  | 'bad-option'
  /** No peer address is known yet. */
  | 'no-address'
  /** The data directory is missing or not ready for this command. */
  | 'no-store'
  /** The demo's directory is already in use. */
  | 'store-exists'
  /** The demo was interrupted or did not complete. */
  | 'demo-failed'
  /** The action was not confirmed. */
  | 'not-confirmed'
  /** A child process or the service manager failed. */
  | 'process-failed'
  /** An npm package could not be downloaded or verified. */
  | 'not-fetched'
  /** The proof belongs to a different run. */
  | 'other-run'
> {}

export const badOption = (message: string): CliError => new CliError(message, { code: 'bad-option' });
