import assert from 'node:assert/strict';
import type { Effect, Replica, ReplicaEvent, ReplicaView, Report } from '@murmuration/protocol';
import { commandOf, type Outcome, type Scenario, simulate } from '@murmuration/simulator';

/** One life of a peer, as its replica saw it. */
export interface WatchedLife {
  readonly events: ReplicaEvent[];
  readonly effects: Effect[];
  /** The view after each event. */
  readonly views: Pick<ReplicaView, 'phase' | 'head' | 'final' | 'recovery'>[];
}

/** Runs a scenario that must have no problem, and returns the lives of all peers in the order of their starts. */
export function watchLives(scenario: Scenario): Outcome & { readonly lives: readonly WatchedLife[] } {
  const lives: WatchedLife[] = [];
  const watch = (replica: Replica): Replica => {
    const life: WatchedLife = { events: [], effects: [], views: [] };
    lives.push(life);
    return {
      handle(event, now) {
        const effects = replica.handle(event, now);
        const { phase, head, final, recovery } = replica.view;
        life.events.push(event);
        life.effects.push(...effects);
        life.views.push({ phase, head, final, recovery });
        return effects;
      },
      get view() {
        return replica.view;
      },
    };
  };
  const outcome = simulate(scenario, { mutant: { name: 'watched', breaks: '', replica: watch } });
  assert.deepEqual(outcome.problems, [], `seed ${scenario.seed}; see it with: ${commandOf(scenario)}`);
  return { ...outcome, lives };
}

export const reportsOf = ({ effects }: WatchedLife): Report[] =>
  effects.flatMap((effect) => (effect.kind === 'report' ? effect.report : []));
