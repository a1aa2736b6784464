import {
  type Amount,
  countReasons,
  type DocumentsReport,
  remediesFor,
  speakersInWords,
} from '@murmuration/documents';
import type { PeerEvent } from '@murmuration/peer';
import { counted, formatBytes, formatCount } from '@murmuration/system/command';
import { unitsInWords } from './samples-in-words.ts';
import { regularizationParts, studyParts } from './study-in-words.ts';
import { printable } from './text-width.ts';

/** What is shown of a text's beginning in one line. */
const beginningShown = 60;

const sizeOf = ({ bytes, tokens }: Amount): string => `${formatBytes(bytes)} (${formatCount(tokens)} tokens)`;

/** What one can do is said by `murmur data show`; how many rows are left out is said here, too. */
const withoutRemedy = (reason: string): string =>
  reason.replace(/: (?!\d+ of \d).*/s, '').replace(/; .*/s, '');

/** In one line, with line ends as blanks. */
function shortened(text: string): string {
  const characters = Array.from(text.replace(/\s+/g, ' ').trim());
  return characters.length > beginningShown
    ? `${characters.slice(0, beginningShown).join('')}…`
    : characters.join('');
}

/** Speakers that are named in one line. */
const speakersShown = 5;

function chatsInWords({ speakers: chats = [] }: DocumentsReport): readonly string[] {
  if (chats.length === 0) return [];
  const inWords = (all: readonly string[], count = 0): string => {
    const names = [...new Set(all)];
    return speakersInWords({ names: names.slice(0, speakersShown), count: Math.max(count, names.length) });
  };
  const learned = inWords(chats.map((chat) => chat.learned));
  const found = inWords(
    chats.flatMap((chat) => chat.names),
    chats[0]?.count,
  );
  return [`training on the replies of ${learned}; --speaker chooses among ${found}`];
}

type Report = Omit<Extract<PeerEvent, { kind: 'documents' }>, 'kind'>;

function fineTuningInWords({ fineTuning, training, unitCount }: Report): readonly string[] {
  if (!fineTuning) return [];
  const study = studyParts(training?.study, {
    ...fineTuning,
    obstacle: training?.studyObstacle,
    isPrivate: unitCount !== undefined,
  });
  return [`study material: ${study.join('; ')}`, regularizationParts(fineTuning.replay).join(', ')];
}

const padding =
  'private steps are padded in time to hide their amount of text: one can take minutes, even with little data and an idle CPU';

/** What a peer that starts tells of its texts: what was read, what not and why, and what they look like. */
export function documentsInWords(report: Report): string {
  const { files, documents, formats, left, guesses, beginning } = report;
  const kinds = Object.entries(formats).map(([name, amount]) => `${name} ${sizeOf(amount)}`);
  const together = kinds.length > 1 ? `, total ${sizeOf(report)}` : '';
  return [
    `read ${counted(files, 'file')} with ${counted(documents, 'document')}: ${kinds.join(', ')}${together}`,
    ...(report.unitCount ? [unitsInWords(report.unitCount), padding] : []),
    ...(beginning === '' ? [] : [`preview: ${shortened(beginning)}`]),
    ...chatsInWords(report),
    ...fineTuningInWords(report),
    ...(left.length > 0
      ? [`skipped ${left.length}: ${countReasons(left).map(withoutRemedy).join(', ')}`]
      : []),
    ...remediesFor(left.filter(({ speakers }) => speakers)),
    ...(guesses.length > 0 ? [`guessed the encoding of ${counted(guesses.length, 'file')}`] : []),
    ...(left.length + guesses.length > 0
      ? ['run `murmur data show` with the same paths to list these files']
      : []),
    ...(report.training?.warnings ?? []),
  ].join('\n');
}

/** Of the first reading. Later files are all named. */
const filesShown = 10;

export function memorizedInWords({ files, isFirst }: Extract<PeerEvent, { kind: 'memorizing' }>): string {
  const shown = isFirst ? files.slice(0, filesShown) : files;
  return [
    `memorizing ${counted(files.length, isFirst ? 'file' : 'new file')} (to leave one out, restart with --exclude):`,
    ...shown.map((path) => printable(path)),
    ...(shown.length < files.length
      ? [`and ${files.length - shown.length} more: see \`murmur data show\``]
      : []),
  ].join('\n  ');
}
