/** What the export of an account contains beside its owner's writing: profiles, projects, indexes and logs of activity. */

import { basename, dirname, join } from 'node:path';
import type { Reason } from '../errors.ts';
import { isPresent } from '../source/zip-folder.ts';

/** Each with the files that stand beside it only in such an export. */
const kinds: readonly (readonly [name: RegExp, beside: readonly string[]])[] = [
  // ChatGPT and Claude.
  [
    /^((users?|projects|user_settings|message_feedback|model_comparisons|shared_conversations|export_manifest)\.json|chat\.html)$/,
    ['conversations.json', 'conversations-000.json'],
  ],
  // Discord.
  [
    /^(account|activity|activities\w*|ads|programs|servers|support_tickets|README\.txt)$/i,
    ['Messages/index.json', 'messages/index.json'],
  ],
  [/^channel\.json$/, ['messages.json', 'messages.csv']],
];

/** Google names its products in the language of the account, so all are left out but those that people write in. */
const inTakeout = /\.zip[\\/]Takeout[\\/][^\\/]+$/i;
const written = /^((e-?|g)?mail|correo|posta|почта|メール|邮件|(google )?(drive|keep|notizen))$/i;

/** Why a file or folder at this absolute path is skipped, if it is. */
export function accountDataReason(path: string): Reason | undefined {
  const name = basename(path);
  const isAccountData =
    (inTakeout.test(path) && !written.test(name)) ||
    /\.zip[\\/]([^\\/]+[\\/])?(user\.json|messages[\\/]index\.json)$/i.test(path) ||
    (/[\\/]projects[\\/][\da-f-]{36}\.json$/.test(path) &&
      isPresent(join(path, '../../conversations.json'))) ||
    kinds.some(
      ([pattern, beside]) =>
        pattern.test(name) && beside.some((each) => isPresent(join(dirname(path), each))),
    );
  return isAccountData ? { reason: 'ignored as account data', code: 'account-data' } : undefined;
}
