/** What reads models is loaded when somebody wants one: most commands do not. */
import type { StateChoice } from '@murmuration/peer';
import type { CommonModel } from './common-model.ts';
import type { ModelPlace, NewestModel, NewestModelOptions } from './newest-model.ts';

/**
 * Opens the model of text of a folder, whose peer may be running. Throws `RunError` `no-store` for a folder without a
 * run, `not-text` for a model of other samples, `PeerError` `no-best`, `no-release`, and what opening its engine throws.
 */
export async function openCommonModel(directory: string, choice: StateChoice = {}): Promise<CommonModel> {
  const { readCommonModel } = await import('./common-model.ts');
  return readCommonModel(directory, choice, { takesClassifier: true });
}

/**
 * Opens the model of a peer's folder, whose peer may be running, or of a file, to write with. Throws as
 * `openCommonModel`, and as opening the file does.
 */
export async function openNewestModel(
  place: ModelPlace,
  options: NewestModelOptions = {},
): Promise<NewestModel> {
  const { followModel } = await import('./newest-model.ts');
  return followModel(place, options);
}
