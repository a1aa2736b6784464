import { FactError } from '@murmuration/base';

/** An operation on a run or its data directory failed. */
export class RunError extends FactError<
  /** A file is damaged, too large or in an unsupported format. */
  | 'bad-file'
  /** The hash matches no entry of the egress log, or several. */
  | 'bad-hash'
  /** The ledger is invalid or does not begin at the first round. */
  | 'bad-ledger'
  /** The link is damaged, or is for a different run or peer. */
  | 'bad-link'
  /** An option is invalid or does not apply to this run. */
  | 'bad-option'
  /** An encoder has no tokenizer, or one with more tokens than its vocabulary. */
  | 'bad-tokenizer'
  /** The chat is closed. */
  | 'closed'
  /** The model does not fit the export format, or no snapshot exists yet for a link with a trusted block. */
  | 'no-checkpoint'
  /** No round has been evaluated yet. */
  | 'no-best'
  /** The model is too large. */
  | 'model-too-large'
  /** An evaluation result is beyond its limit and blocks the release. */
  | 'held'
  /** The round has no agreed evaluation results. */
  | 'not-evaluated'
  /** The operation requires data or an evaluation set. */
  | 'no-data'
  /** The destination directory does not exist. */
  | 'no-folder'
  /** The data directory has no run or no model yet. */
  | 'no-store'
  /** The action was not confirmed. */
  | 'not-confirmed'
  /** The request to leave was not certified in time. */
  | 'not-retired'
  /** No other peer confirmed the request not to be replayed in time. */
  | 'not-delivered'
  /** The peer is still running. */
  | 'not-stopped'
  /** The operation requires a text model. */
  | 'not-text'
  /** The link or recovery statement does not match this peer's run or round. */
  | 'other-run'
  /** The destination is already in use. */
  | 'store-exists'
> {}

export const badOption = (message: string): RunError => new RunError(message, { code: 'bad-option' });

/** For what only a founder can do, such as `amend a run`. */
export const notFounder = (action: string, directory: string, peer: string): RunError =>
  badOption(
    `Only a founder can ${action}. ${directory} belongs to ${peer}, which is not a founder. Use a founder's data directory.`,
  );
