/** Broken builds of the round loop. */
import type { Effect } from '@murmuration/protocol';
import type { Runner, Task } from '../../packages/session/src/task.ts';
import type { Mutant } from './mutant.ts';
import { replacing } from './replacement.ts';

export const loopMutants: readonly Mutant[] = [
  {
    name: 'the round loop reorders calls to the engine',
    breaks: 'G2',
    plan: 'slow-network',
    replacements: [
      replacing(
        'session/src/engine-lane.ts',
        'EngineLane',
        (original) =>
          class extends original {
            constructor(runner: Runner) {
              super(runner);
              this.enqueue = (task: Task) => runner.spawn(task);
            }
          },
      ),
    ],
  },
  {
    name: 'the round loop publishes before it persists',
    breaks: 'G8',
    plan: 'crash-storm',
    replacements: [
      replacing(
        'session/src/replica-pump.ts',
        'ReplicaPump',
        (original) =>
          class extends original {
            constructor(components: ConstructorParameters<typeof original>[0]) {
              const unwritten: Effect[] = [];
              super({
                ...components,
                perform: (effect) =>
                  effect.kind === 'persist' ? void unwritten.push(effect) : components.perform(effect),
                onHandled() {
                  for (const effect of unwritten.splice(0)) components.perform(effect);
                  components.onHandled();
                },
              });
            }
          },
      ),
    ],
  },
  {
    name: 'rounds continue while founders sign',
    breaks: 'G4',
    plan: 'amend-rivals',
    replacements: [
      replacing(
        'session/src/amendment/round-hold.ts',
        'RoundHold',
        (original) =>
          class extends original {
            override get isHeld(): boolean {
              return false;
            }
          },
      ),
    ],
  },
];
