/**
 * How many passages the model completes word for word. Greedy decoding reproduces a span exactly if each of its tokens is
 * the likeliest one after the true text, so one forward pass tests all spans of a passage. The goldfish loss
 * breaks every span of a text that is learned by heart, so a passage also counts if most of it is right.
 */
import { recitedBits, recitedShareMin, reciting } from '../defaults.ts';
import type { Passage, passagesOf } from './passages.ts';

interface Completed {
  readonly passages: number;
  /** Those of which the model completes a span or most, and the base model does not. */
  readonly completed: number;
}

export interface Recitation {
  readonly training: Completed;
  readonly heldOut: Completed;
  /** Whether neither chance nor a skill explains the difference. */
  readonly isReciting: boolean;
  /** Whether the passages are too few to show recitation, and too few to speak against it. */
  readonly isInconclusive: boolean;
}

/** For each predicted token of each passage: whether it is the model's likeliest one. */
export type Guess = (passages: readonly Passage[]) => Promise<readonly (readonly boolean[])[]>;

/** Tokens that are `known` to the base model add nothing. */
function isCompleted(
  { bits }: Passage,
  right: readonly boolean[] = [],
  known: readonly boolean[] = [],
): boolean {
  let [inRow, learned, missed] = [0, 0, 0];
  for (const [at, own] of bits.entries()) {
    const gained = right[at] && !known[at] ? own : 0;
    inRow = right[at] ? inRow + gained : 0;
    if (inRow >= recitedBits.span) return true;
    learned += gained;
    if (!right[at]) missed += own;
  }
  return learned >= Math.max(recitedBits.span, recitedShareMin * (learned + missed));
}

const shareOf = ({ passages, completed }: Completed): number => completed / Math.max(1, passages);

function logChoose(all: number, some: number): number {
  let sum = 0;
  for (let i = 1; i <= some; i++) sum += Math.log((all - some + i) / i);
  return sum;
}

/** The p-value of Fisher's exact test, one-sided. */
function chanceOf(training: Completed, heldOut: Completed): number {
  const completed = training.completed + heldOut.completed;
  const ways = logChoose(training.passages + heldOut.passages, completed);
  let chance = 0;
  for (let own = training.completed; own <= Math.min(completed, training.passages); own++)
    chance += Math.exp(
      logChoose(training.passages, own) + logChoose(heldOut.passages, completed - own) - ways,
    );
  return chance;
}

const isSuspect = (training: Completed, heldOut: Completed): boolean =>
  shareOf(training) >= Math.max(reciting.shareMin, reciting.ratioMin * shareOf(heldOut));

/** With few held-out passages or none, no difference is significant. Then half of the training passages against none suffice. */
export function isReciting(training: Completed, heldOut: Completed): boolean {
  const isClear = shareOf(training) >= 0.5 && heldOut.completed === 0;
  const passages = Math.max(heldOut.passages, isClear ? reciting.controlsMin : 0);
  return isSuspect(training, heldOut) && chanceOf(training, { ...heldOut, passages }) <= reciting.chanceMax;
}

function isInconspicuous(training: Completed, heldOut: Completed): boolean {
  const { passagesMin, shareMin } = reciting;
  if (training.passages < (training.completed === 0 ? passagesMin / 2 : passagesMin)) return false;
  return heldOut.passages < passagesMin ? shareOf(training) < shareMin : !isSuspect(training, heldOut);
}

export function verdictOf(training: Completed, heldOut: Completed): Recitation {
  const recites = isReciting(training, heldOut);
  return {
    training,
    heldOut,
    isReciting: recites,
    isInconclusive: !recites && !isInconspicuous(training, heldOut),
  };
}

/** Tests `least` passages of each side, and more while in doubt. `isBrief`: none that are unlikely to change the verdict. */
export async function measureRecitation(
  all: ReturnType<typeof passagesOf>,
  models: { readonly tuned: Guess; readonly base: Guess },
  { least, isBrief }: { readonly least: number; readonly isBrief: boolean },
): Promise<Recitation> {
  const sides = { training: { passages: 0, completed: 0 }, heldOut: { passages: 0, completed: 0 } };
  const { training, heldOut } = sides;
  async function extend(side: keyof typeof sides, count: number): Promise<void> {
    const passages = all[side].slice(sides[side].passages, count);
    const right = await models.tuned(passages);
    const found = passages.flatMap((passage, at) =>
      isCompleted(passage, right[at]) ? [{ passage, right: right[at] }] : [],
    );
    const known = await models.base(found.map(({ passage }) => passage));
    sides[side].passages += passages.length;
    sides[side].completed += found.filter((one, at) => isCompleted(one.passage, one.right, known[at])).length;
  }
  await extend('training', isBrief ? least / 2 : least);
  if (isBrief && training.completed === 0) return verdictOf(training, heldOut);
  for (let count = least; ; count *= 2) {
    await extend('training', count);
    if (!isBrief || isSuspect(training, heldOut)) await extend('heldOut', count);
    const result = verdictOf(training, heldOut);
    if (result.isReciting || !isSuspect(training, heldOut) || count >= reciting.passagesMax) return result;
  }
}
