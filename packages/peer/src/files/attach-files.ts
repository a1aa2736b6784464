/** Names each file before the model memorizes it, and refuses patterns that the run's reader would not apply. */
import { hash } from 'node:crypto';
import { problemOfPatterns } from '@murmuration/base/internal';
import type { Settings } from '@murmuration/store';
import { getJson, putJson } from '../json-settings.ts';
import { saveConfig } from '../peer-config.ts';
import type { PeerScope, ProcessAttachment } from '../running/attachment.ts';
import { checkPatterns } from './saved-patterns.ts';

/** Digests of the paths, since backups contain the settings. */
const studiedSetting = 'studied-files';

const digestOf = (path: string): string => hash('sha256', path, 'base64').slice(0, 12);

/** Versions up to 0.7 had no ignore files and filters, and did not write the setting. */
export const hasReadFilteredText = (store: Pick<Settings, 'getSetting'>): boolean =>
  getJson(store, studiedSetting) !== undefined;

export const attachFiles = ({ config, store, onEvent }: PeerScope): ProcessAttachment => ({
  checkRun({ data }) {
    // An exclusion is saved before the run is known, and must not fail the next start, too.
    if (problemOfPatterns(data.kind, config)) saveConfig(store, { exclude: undefined });
    checkPatterns(data.kind, config);
  },
  handle(event) {
    if (event.kind !== 'documents') return;
    const studied = event.training?.studiedFiles ?? [];
    const known = new Set(getJson<string[]>(store, studiedSetting));
    const files = studied.filter((path) => !known.has(digestOf(path)));
    if (files.length > 0) onEvent({ kind: 'memorizing', files, isFirst: known.size === 0 });
    putJson(store, studiedSetting, studied.map(digestOf));
  },
});
