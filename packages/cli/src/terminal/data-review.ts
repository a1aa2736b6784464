/** The questions before a first start. They quote the owner's files, so they are asked only in a terminal, and never logged. */

import { createInterface } from 'node:readline';
import { minute } from '@murmuration/base';
import type { TextSurvey } from '@murmuration/documents';
import type { DataReview, JoinPlan } from '@murmuration/run';
import { counted, formatDuration } from '@murmuration/system/command';
import type { PeerOptions } from '../commands/options.ts';
import { endedWarning, invitationLines } from '../words/absence-in-words.ts';
import { findingsInWords } from '../words/findings-in-words.ts';
import { guaranteeInBrief } from '../words/privacy-in-words.ts';
import { fitWidth, printable } from '../words/text-width.ts';
import { sayWrapped } from './wrap-line.ts';

const filesShown = 4;
const speakersShown = 20;
/** Two lines of a terminal. */
const sentenceWidth = 130;

const audiences: Readonly<Record<DataReview['audience'], string>> = {
  closed: "everybody who has or later gets the run's link, or an export",
  strangers: 'anybody: this run is open to strangers',
  pool: 'anybody: this run is public, and every volunteer downloads the model',
  part: 'everybody who uses or keeps the model of this part, or gets an export',
};

export const canAsk = ({ json, whileStdinOpen }: PeerOptions): boolean =>
  Boolean(process.stdin.isTTY && process.stdout.isTTY) && !json && !whileStdinOpen && !process.env.CI;

const ofPrompts =
  'also learns to write prompts and text in your style, so that your contribution outlasts your visit.';

const say = (text: string): void => sayWrapped(text, 0);

function sayList(title: string, items: readonly string[]): void {
  if (items.length > 0) say([title, ...items.map((item) => `  ${printable(item)}`)].join('\n'));
}

export function printSurvey({ warnings = [], ...found }: TextSurvey): void {
  for (const paragraph of findingsInWords(found)) say(paragraph);
  for (const warning of warnings) say(`Warning: ${printable(warning)}`);
}

export function printReview({ files, study, obstacle, audience, ...survey }: DataReview): void {
  const more =
    files.length > filesShown ? [`and ${files.length - filesShown} more: see \`murmur data show\``] : [];
  sayList(study ? `The model can memorize ${counted(files.length, 'file')}:` : 'Your data:', [
    ...files.slice(0, filesShown),
    ...more,
  ]);
  const quotes = study?.sentences.map((text) => `"${fitWidth(text.replace(/\s+/g, ' '), sentenceWidth)}"`);
  sayList(
    'It would then recite them, with names and any secret that the filters miss. For example:',
    quotes ?? [],
  );
  printSurvey(survey);
  if (study?.minutes)
    say(`Memorizing takes about ${formatDuration(study.minutes * minute)} on one CPU core.`);
  sayList('Who can get the model:', [audiences[audience]]);
  say(study ? '' : `Nothing becomes study material: ${obstacle}.`);
  if (!study) return;
  sayWrapped('--memorize     It learns facts, and these people can read your sentences.', 15);
  sayWrapped(
    '--no-memorize  It learns language, style and skill. It is not trained to recite, but only --privacy gives a guarantee.',
    15,
  );
  say(`The model ${ofPrompts}\n`);
}

const flagOf = (memorize: boolean): string => (memorize ? '--memorize' : '--no-memorize');

export function printJoinPlan(plan: JoinPlan): void {
  const { run, review, memorize, privacy, baseModel, hasEnded, warnings = [] } = plan;
  say(`Run: ${printable(run.name)}`);
  const { study: _, ...unstudied } = review;
  printReview(memorize === false ? { ...unstudied, obstacle: '--no-memorize turns it off' } : review);
  if (privacy) say(`Your choice: --privacy, with ${guaranteeInBrief(privacy)}.`);
  else if (memorize === false)
    say('The model is not trained to recite your data, but only --privacy gives a guarantee.');
  else if (memorize !== undefined) say(`Your choice: ${flagOf(memorize)}.`);
  else if (review.study)
    say('Without either flag, a new peer in a terminal asks, and any other does not memorize.');
  printSurvey({ warnings: warnings.filter((warning) => !review.warnings?.includes(warning)) });
  for (const line of invitationLines(run, baseModel)) say(line);
  if (hasEnded) say(`Warning: ${endedWarning(run)}`);
  if (run.data.kind !== 'text') say('Your data were not checked: a dry run reads only text.');
  say(
    'These are the settings of the link. If the run has been amended since, ask for a new link to review it.',
  );
  say('Nothing derived from your data was sent, and nothing was saved.');
}

/** The terminal edits the line itself, so Ctrl-C stays a signal. */
async function readLine(question: string, signal: AbortSignal): Promise<string> {
  const lines = createInterface({ input: process.stdin, terminal: false, signal });
  process.stdout.write(question);
  const { value, done } = await lines[Symbol.asyncIterator]().next();
  lines.close();
  if (done) console.log();
  signal.throwIfAborted();
  return done ? '' : value.trim();
}

/** Returns the chosen names, a line each, or nothing if the owner chooses none. */
export async function askForSpeaker(all: readonly string[], signal: AbortSignal): Promise<string> {
  const names = all.slice(0, speakersShown);
  sayList(
    "A chat does not show whose it is. Only its owner's messages are trained on.",
    names.map((name, at) => `${at + 1}  ${name}`),
  );
  for (;;) {
    const answer = await readLine('Which one is you? [numbers, or Enter to skip such chats] ', signal);
    const chosen = (answer.match(/[^\s,]+/g) ?? []).map((number) => names[Number(number) - 1]);
    if (!chosen.includes(undefined)) return chosen.join('\n');
    say(`Type a number from 1 to ${names.length}. For another name, press Ctrl-C, and pass --speaker.`);
  }
}

export async function askToMemorize(
  review: DataReview,
  signal: AbortSignal,
  isPrivate: boolean,
): Promise<boolean> {
  if (!review.study) {
    say(
      `Saving --no-memorize, because ${review.obstacle}. It also applies to later data.${isPrivate ? '' : ` The model may forget what this peer taught once it has left. If you run \`murmur start --no-memorize\` yourself, it ${ofPrompts}`}\n`,
    );
    return false;
  }
  printReview(review);
  const answer = await readLine('Memorize these files, and any that you add later? [y/N] ', signal);
  const memorize = /^y(es)?$/i.test(answer);
  say(`Saving ${flagOf(memorize)}. To change it, start this peer with ${flagOf(!memorize)}.\n`);
  return memorize;
}
