import type { Verdict } from '../interface.ts';

/** A rule of docs/protocol. */
export type Rule = `R${number}`;

/** What becomes of a message or statement, and the rule that did not hold. */
export interface Judgement {
  readonly verdict: Verdict;
  readonly reason: string;
}

export const accept: Judgement = { verdict: 'accept', reason: '' };
/** Forwarded, but no sign that its signer is alive: it may be a replay. */
export const acceptOutrun: Judgement = { ...accept };
export const ignore = (rule: Rule, reason: string): Judgement => ({
  verdict: 'ignore',
  reason: `${reason} (${rule})`,
});
export const reject = (rule: Rule, reason: string): Judgement => ({
  verdict: 'reject',
  reason: `${reason} (${rule})`,
});
