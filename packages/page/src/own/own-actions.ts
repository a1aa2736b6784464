/** What the owner of a data directory can do on its dashboard. */

import { attendanceOf } from '@murmuration/base';
import {
  baseModelIn,
  currentLink,
  formatRunWord,
  limitsOf,
  ownTexts,
  policyOf,
  policyWords,
  settingsOf,
  sumSent,
} from '@murmuration/run';
import type { Actions } from '../actions.ts';
import { createComparison } from './comparison.ts';
import { openExports } from './exports.ts';
import { limitsAsked } from './limits-asked.ts';
import { createModelProcess } from './model-process.ts';

/** The default paths of exports begin with `exportStem`. */
export async function openOwnActions(
  store: string,
  leave: (() => unknown) | undefined,
  exportStem: string = store,
): Promise<Actions & { close(): void }> {
  const model = createModelProcess(store);
  const comparison = createComparison(store);
  const exports = await openExports(store, exportStem);
  const run = await settingsOf(store).catch(() => undefined);
  return {
    does: {
      invite: async () => {
        const link = await currentLink(store);
        return {
          link: formatRunWord(link),
          reach: link.reach,
          baseModel: await baseModelIn(store),
          // A peer that is still joining has a link, but no settings yet.
          online: await settingsOf(store).then(attendanceOf, () => 'quorum'),
        };
      },
      limits: (asked) => limitsOf(store, limitsAsked(asked)),
      pause: () => limitsOf(store, {}, true),
      resume: () => limitsOf(store, {}, false),
      export: exports.save,
      texts: () => ownTexts(store),
      sent: () => sumSent(store),
      policy: async () => {
        const report = await policyOf(store);
        return { path: report.path, rules: (await policyWords()).rulesInWords(report) };
      },
      compare: comparison.ask,
      sample: () => model.sample(),
      ...(leave && {
        async leave() {
          await leave();
          return {};
        },
      }),
    },
    chat: model.chat,
    ...(run?.data.kind === 'speech' && { transcribe: model.transcribe }),
    exports: exports.choices,
    close() {
      model.close();
      comparison.close();
      exports.close();
    },
  };
}
