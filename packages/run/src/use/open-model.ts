/** What reads models is loaded when somebody wants one: most commands do not. */
import type { StateChoice } from '@murmuration/peer';
import type { CommonModel } from './common-model.ts';
import type { ModelPlace, NewestModel, NewestModelOptions } from './newest-model.ts';

/**
 * Opens the shared text model in a data directory. The peer may be running. Throws `RunError` `no-store` if the
 * directory has no run, `not-text` for other models, `PeerError` `no-best`, `no-release`, and the errors of opening
 * the engine.
 */
export async function openCommonModel(directory: string, choice: StateChoice = {}): Promise<CommonModel> {
  const { readCommonModel } = await import('./common-model.ts');
  return readCommonModel(directory, choice, { takesClassifier: true });
}

/**
 * Loads a model for text generation from a data directory or a file. The peer may be running. Throws the errors of
 * `openCommonModel`, or of opening the file.
 */
export async function openNewestModel(
  place: ModelPlace,
  options: NewestModelOptions = {},
): Promise<NewestModel> {
  const { followModel } = await import('./newest-model.ts');
  return followModel(place, options);
}
