/** What a new run does otherwise than its founder may expect. Released versions accepted all of it, so none is refused. */
import type { Request } from '../create/request.ts';
import { needsLastRound } from '../create/schedule.ts';
import type { SettingName } from '../create/setting-table.ts';
import { flagOf, type Recipe } from '../create/settings.ts';
import type { TaskName } from './tasks/tasks.ts';

const ofGraphs = ['samples', 'loss', 'mode', 'tokens', 'targets', 'tying'] as const;
const ofModelFiles = [...ofGraphs, 'train', 'tokenizer', 'context'] as const;

export const ignoredSettings: Readonly<Record<TaskName, readonly SettingName[]>> = {
  part: [...ofGraphs, 'classes', 'label', 'schema', 'duration', 'horizon'],
  survival: ofModelFiles,
  encoder: [...ofGraphs, 'thinking', 'tokenizer'],
  table: ofModelFiles,
  onnx: ['schema'],
  'fine-tune': ['mode'],
  images: ofModelFiles,
  pretrain: [],
};

export function* planWarnings(
  task: TaskName,
  request: Request,
  { trusted, rounds }: Recipe,
): Generator<string> {
  const ignored = ignoredSettings[task]
    .filter((name) => name in request && request[name] !== true)
    .map((name) => flagOf(request[name] === false ? `no-${name}` : name));
  if (ignored.length > 0) yield `ignoring ${ignored.join(', ')}, which the task "${task}" does not use.`;
  if (request.schedule === 'wsd' && trusted?.earlyStopping) yield needsLastRound('wsd', 'cosine');
  if (request.pool && request.privacy && !request.rounds)
    yield `this public run ends after ${rounds} rounds, because a pool stops when its host's privacy budget is spent. ` +
      'Pass more --rounds, which adds noise, or host with public data and without --privacy.';
}
