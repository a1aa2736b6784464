/** How much training data the engine has read, as a peer's folder remembers it for its owner. */
import type { EngineState } from '@murmuration/engine';
import type { Store } from '@murmuration/store';
import { getJson, putJson } from '../json-settings.ts';

const setting = 'data-read';

/** The size of a peer's text data, including the validation split. */
export interface DataRead {
  readonly files: number;
  readonly bytes: number;
  readonly tokens: number;
  readonly conversations: number;
  /** Conversations that are truncated or skipped, since they do not fit the context. */
  readonly tooLong: number;
  /** Training samples in one epoch. */
  readonly samples: number;
  /** The peer's inner steps before it got these data. */
  readonly fromStep: number;
}

/** Returns the size of the text data that the peer last read; `undefined` before it has read any. */
export const dataRead = (store: Pick<Store, 'getSetting'>): DataRead | undefined => getJson(store, setting);

export function noteDataRead(
  store: Pick<Store, 'getSetting' | 'putSetting'>,
  { documents, step }: Pick<EngineState, 'documents' | 'step'>,
): void {
  if (!documents) return;
  const { files, bytes, tokens, training } = documents;
  const { count = 0, truncated = 0, skipped = 0 } = training?.conversations ?? {};
  const before = dataRead(store);
  const read: DataRead = {
    files,
    bytes,
    tokens,
    conversations: count,
    tooLong: truncated + skipped,
    samples: training?.samples ?? 0,
    fromStep: before?.bytes === bytes && before.tokens === tokens ? Math.min(step, before.fromStep) : step,
  };
  putJson(store, setting, read);
}
