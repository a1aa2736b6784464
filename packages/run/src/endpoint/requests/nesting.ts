import { Refusal } from '@murmuration/system/web';
import { nestingMax } from '../defaults.ts';

const exceeds = (value: unknown, levels: number): boolean =>
  typeof value === 'object' &&
  value !== null &&
  (levels === 0 || Object.values(value).some((each) => exceeds(each, levels - 1)));

/** Throws `Refusal` for JSON that would overflow the stack of whatever walks it. `what` begins the message. */
export function checkNesting(value: unknown, what: string): void {
  if (exceeds(value, nestingMax))
    throw new Refusal(
      `${what} is nested too deeply: JSON can have at most ${nestingMax} levels. Flatten it.`,
      {
        status: 400,
        code: 'bad_json',
      },
    );
}
