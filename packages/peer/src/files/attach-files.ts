/** Names each file before the model memorizes it, and refuses patterns that the run's reader would not apply. */
import { problemOfPatterns } from '@murmuration/base';
import { saveConfig } from '../peer-config.ts';
import type { PeerScope, ProcessAttachment } from '../running/attachment.ts';
import { checkPatterns } from './saved-patterns.ts';
import { noteStudied } from './studied-files.ts';

export const attachFiles = ({ config, store, onEvent }: PeerScope): ProcessAttachment => ({
  checkRun({ data }) {
    // An exclusion is saved before the run is known, and must not fail the next start, too.
    if (problemOfPatterns(data.kind, config)) saveConfig(store, { exclude: undefined });
    checkPatterns(data.kind, config);
  },
  handle(event) {
    if (event.kind !== 'documents') return;
    noteStudied(store, event.training?.studiedFiles ?? [], (news) =>
      onEvent({ kind: 'memorizing', ...news }),
    );
  },
});
