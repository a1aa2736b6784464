/** The conversation in a record whose prompt and answer fields were named. No other text field joins them. */
import { conversationIn } from './conversation.ts';
import { asJson, type Fields, isGiven, snakeCase } from './fields.ts';
import { isMarkedBad } from './marks.ts';
import { isMessages } from './messages.ts';
import type { Conversation, Dropped } from './turns.ts';

export const pairRemedy = '`--prompt-field NAME --answer-field NAME`';

/** These apply to a pair as to any conversation. */
export const pairCompanions: readonly string[] = ['system', 'system_prompt', 'tools', 'functions'];

/** Whether a field of this name usually has the class of a text. */
export const isClassField = (name: string): boolean =>
  /^(labels?|category|class|intent|topic|sentiment|emotion|target)(_(name|text|id))?$/.test(snakeCase(name));

/** Numbers, lists and objects are learned as JSON. */
function contentOf(value: unknown): unknown {
  if (typeof value !== 'object') return String(value);
  return isMessages(value) ? value : JSON.stringify(asJson(value));
}

/** `others` are the record's remaining fields. Beside a class, a label or rating is no verdict. Throws `UnknownShape`. */
export function pairIn(
  [prompt, answer]: readonly unknown[],
  others: Fields,
  isClass: boolean,
): Conversation | Dropped {
  if (!isGiven(prompt) || !isGiven(answer)) return { dropped: 'incomplete' };
  if (isMarkedBad(others, !isClass)) return { dropped: 'bad' };
  const companions = Object.fromEntries(pairCompanions.map((name) => [name, others[name]]));
  const found = conversationIn({ ...companions, prompt: contentOf(prompt), completion: contentOf(answer) });
  return found ?? { dropped: 'incomplete' };
}
