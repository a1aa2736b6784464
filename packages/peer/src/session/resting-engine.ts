import type { FullEngine } from '@murmuration/engine';
import type { Clock } from '../clock.ts';

/** An engine that can rest: without a process it takes no memory, and whoever calls it begins another one. */
export interface RestingEngine {
  readonly engine: FullEngine;
  /** Saves and ends the process, if nobody has called it for so long. */
  restAfter(idleMs: number): Promise<void>;
}

type Call = keyof FullEngine;

/** Answers while it rests: none of these is worth a process. */
const answersAtRest: Partial<Record<Call, unknown>> = {
  memory: 0,
  pause: undefined,
  save: undefined,
  close: undefined,
};

/** `begin` makes another engine that stands where the first one was closed. */
export function createRestingEngine(
  clock: Clock,
  first: FullEngine,
  begin: () => Promise<FullEngine>,
): RestingEngine {
  /** Set once all calls that waited for it have been passed on, so that they keep their order. */
  let awake: FullEngine | undefined = first;
  let begun: Promise<FullEngine> | undefined = Promise.resolve(first);
  let resting = Promise.resolve();
  let calls = 0;
  let calledMs = clock.now();

  function wake(): Promise<FullEngine> {
    const next = resting.then(begin);
    next.then(
      (engine) => setImmediate(() => (awake = engine)),
      () => undefined,
    );
    return next;
  }

  async function call(name: Call, given: readonly unknown[]): Promise<unknown> {
    if (!begun && name in answersAtRest) return resting.then(() => answersAtRest[name]);
    begun ??= wake();
    if (name !== 'memory') calledMs = clock.now();
    calls += 1;
    try {
      const engine = awake ?? (await begun);
      return await (engine[name] as (...values: readonly unknown[]) => unknown)(...given);
    } finally {
      calls -= 1;
    }
  }

  return {
    engine: new Proxy(first, {
      get: (_, name) =>
        name === 'pid' ? (awake?.pid ?? 0) : (...given: readonly unknown[]) => call(name as Call, given),
    }),
    async restAfter(idleMs) {
      if (!awake || calls > 0 || clock.now() - calledMs < idleMs) return resting;
      const ending = awake;
      awake = undefined;
      begun = undefined;
      resting = ending.close();
      return resting;
    },
  };
}
