/** Tests whose peers would wait for timers, or train flat out meanwhile. Body and `t.after` hooks run in a world. */
import { type TestContext, test } from 'node:test';
import { inWorld } from './world/world.ts';

export { outsideWorld } from './world/thread-pool.ts';
export { inWorld };

export function virtualTest(name: string, body: (t: TestContext) => Promise<void>): void {
  test(name, (t) =>
    inWorld(async () => {
      const hooks: (() => unknown)[] = [];
      t.after = (hook) => void hooks.push(hook);
      try {
        await body(t);
      } finally {
        for (const hook of hooks) await hook();
      }
    }),
  );
}
