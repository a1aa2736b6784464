import type { TextSettings } from '@murmuration/base';
import { savedConfig } from '@murmuration/peer';
import type { Store } from '@murmuration/store';
import { measureTexts } from '../../prepare/measure-texts.ts';

/** Test data with the peer's prompt and answer columns are read as its training data are, unless others are named. */
export async function withSavedPair(given: TextSettings, store: Store, path: string): Promise<TextSettings> {
  const { promptField, answerField } = savedConfig(store);
  if (!promptField || !answerField || given.field || given.promptField || given.answerField) return given;
  const paired = { ...given, promptField, answerField };
  return await measureTexts({ ...paired, paths: [path] }).then(
    () => paired,
    () => given,
  );
}
