/** The paths that a peer has used since 0.6.0 or earlier. No rule of a later version may stop it on those. */
import { basename } from 'node:path';
import type { Settings } from '@murmuration/store';
import { getJson, putJson } from './json-settings.ts';
import { type PeerConfigInput, savedConfig } from './peer-config.ts';

/** Those versions did not write it, so without it all saved paths are inherited. */
const inheritedSetting = 'inherited-data';

type Chosen = Pick<PeerConfigInput, 'data' | 'evaluate' | 'field'>;

const pathsOf = ({ data = [], evaluate = [] }: Chosen): readonly string[] => [...data, ...evaluate];

/** Among the chosen and the saved paths. A path may have moved, and keeps its last name. */
export function inheritedPaths(store: Pick<Settings, 'getSetting'>, chosen: Chosen): readonly string[] {
  const saved = savedConfig(store);
  if ((saved.field || saved.answerField) && !chosen.field) return [];
  const names = new Set(
    (getJson<string[]>(store, inheritedSetting) ?? pathsOf(saved)).map((path) => basename(path)),
  );
  return [...new Set([...pathsOf(chosen), ...pathsOf(saved)])].filter((path) => names.has(basename(path)));
}

/** Before the chosen settings replace the saved ones. */
export const keepInheritedPaths = (
  store: Pick<Settings, 'getSetting' | 'putSetting'>,
  chosen: Chosen,
): void => putJson(store, inheritedSetting, inheritedPaths(store, chosen));
