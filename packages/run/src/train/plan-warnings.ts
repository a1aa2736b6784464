/** What a new run does otherwise than its founder may expect. Released versions accepted all of it, so none is refused. */
import { runDefaults } from '@murmuration/base';
import type { Request } from '../create/request.ts';
import { needsLastRound } from '../create/schedule.ts';
import { flagOf, type TaskSettings } from '../create/settings.ts';
import { lastLabelInWords } from './recipes/encoder-label.ts';
import type { TaskName } from './tasks/tasks.ts';

const ofGraphs = ['samples', 'loss', 'mode', 'tokens', 'targets', 'tying'] as const;
const ofChats = ['speaker', 'promptField', 'answerField', 'languages', 'sentMail', 'contactDetails'] as const;
const ofModelFiles = [...ofGraphs, 'train', 'tokenizer', 'context', ...ofChats, 'field'] as const;

export const ignoredSettings: Readonly<Record<TaskName, readonly (keyof Request)[]>> = {
  part: [...ofGraphs, 'classes', 'label', 'schema', 'duration', 'horizon'],
  survival: ofModelFiles,
  encoder: [...ofGraphs, 'thinking', 'tokenizer', ...ofChats],
  'image-encoder': [...ofGraphs, 'tokenizer', ...ofChats, 'field', 'schema'],
  speech: [...ofGraphs, 'tokenizer', ...ofChats, 'label', 'classes', 'schema'],
  table: ofModelFiles,
  onnx: ['schema'],
  'fine-tune': ['mode'],
  images: ofModelFiles,
  pretrain: [],
};

export function* planWarnings(
  task: TaskName,
  request: Request,
  { trusted, rounds }: TaskSettings,
): Generator<string> {
  const ignored = ignoredSettings[task]
    .filter((name) =>
      name === 'sentMail' || name === 'contactDetails' ? request[name] : (request[name] ?? true) !== true,
    )
    .map((name) => flagOf(request[name] === false ? `no-${name}` : name));
  if (ignored.length > 0) yield `ignoring ${ignored.join(', ')}, which the task "${task}" does not use.`;
  if (request.labels && task !== 'encoder') yield lastLabelInWords(request);
  if (request.schedule === 'wsd' && trusted?.earlyStopping) yield needsLastRound('wsd', 'cosine');
  const { 'schedule.kind': kind, 'stopping.early': early, 'stopping.rounds': last } = request.set ?? {};
  if (trusted?.earlyStopping && (kind === 'wsd' || early === false) && last === undefined)
    yield `these overrides need a last round, and this run has ${rounds} rounds. Add --set stopping.rounds=COUNT.`;
  if (request.privacyUnits && !request.privacy) yield 'ignoring --privacy-units, which needs --privacy.';
  if (!trusted && rounds === undefined && task !== 'pretrain')
    yield `this run cannot stop early, and ${runDefaults.rounds} rounds overfit small data. Pass --rounds.`;
  if (request.pool && request.privacy && !request.rounds)
    yield `this public run ends after ${rounds} rounds, because a pool stops when its host's privacy budget is spent. ` +
      'Pass more --rounds, which adds noise, or host with public data and without --privacy.';
}
