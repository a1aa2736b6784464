/** Limits as people type them on the page: as the command has them, and an empty field takes a limit away. */
import type { LimitsChange } from '@murmuration/peer';
import { type LimitOptions, limitReaders, limitsChangeOf } from '@murmuration/run';
import { Refusal } from '@murmuration/system/web';

type Asked = Readonly<Record<string, unknown>>;

function readLimit(
  name: keyof typeof limitReaders,
  typed: unknown,
): ReturnType<(typeof limitReaders)[typeof name]> {
  const text = typeof typed === 'string' ? typed.trim() : JSON.stringify(typed);
  try {
    return limitReaders[name](text || 'none');
  } catch (error) {
    const { message } = error as Error;
    throw new Refusal(
      `${name}: ${message} Got ${JSON.stringify(text)}.`,
      { status: 400, code: 'bad_limit', param: name },
      { cause: error },
    );
  }
}

function readChoice(name: 'whenIdle' | 'onBattery', chosen: unknown): boolean {
  if (typeof chosen === 'boolean') return chosen;
  throw new Refusal(`${name}: expected true or false, got ${JSON.stringify(chosen)}`, {
    status: 400,
    code: 'bad_limit',
    param: name,
  });
}

/** What is absent stays. Throws `Refusal` `bad_limit` with the name of the field. */
export function limitsAsked(asked: Asked): LimitsChange {
  const given = <Name extends string>(names: readonly Name[]): Name[] =>
    names.filter((name) => asked[name] !== undefined);
  return limitsChangeOf(
    Object.fromEntries([
      ...given(Object.keys(limitReaders) as (keyof typeof limitReaders)[]).map((name) => [
        name,
        readLimit(name, asked[name]),
      ]),
      ...given(['whenIdle', 'onBattery']).map((name) => [name, readChoice(name, asked[name])]),
    ]) as LimitOptions,
  );
}
