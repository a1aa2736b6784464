import { FactError } from '@murmuration/base';

export class RunError extends FactError<
  | 'bad-file'
  | 'bad-hash'
  | 'bad-ledger'
  | 'bad-link'
  | 'bad-option'
  | 'bad-tokenizer'
  | 'no-checkpoint'
  | 'no-best'
  | 'model-too-large'
  | 'held'
  | 'not-evaluated'
  | 'no-data'
  | 'no-folder'
  | 'no-store'
  | 'not-confirmed'
  | 'not-retired'
  | 'not-stopped'
  | 'not-text'
  | 'other-run'
  | 'store-exists'
> {}
