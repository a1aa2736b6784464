/** `murmur compare` for the dashboard, which polls it. It can take an hour, so it has a worker of its own. */

import type { ModelComparison } from '@murmuration/run';
import { CliError } from '@murmuration/system/command';
import type { ComparisonState } from '../actions.ts';
import { hasRoom } from './model-process.ts';
import { createWorker } from './worker.ts';

export interface DashboardComparison {
  /** Starts or stops it if asked to, and returns its state. */
  ask(asked: { readonly start?: unknown; readonly stop?: unknown }): Promise<ComparisonState>;
  close(): void;
}

export function createComparison(store: string): DashboardComparison {
  const worker = createWorker(store);
  let state: ComparisonState = {};
  let running: AbortController | undefined;

  async function compare({ signal }: AbortController): Promise<ModelComparison> {
    if (!(await hasRoom(store)))
      throw new CliError(
        'Cannot compare: there is not enough memory to train a second model. Stop the peer, and try again.',
        { code: 'process-failed' },
      );
    const result = await worker.run(
      { kind: 'compare' },
      {
        signal,
        onProgress(progress) {
          if (progress.kind !== 'reading' && !signal.aborted) state = { progress };
        },
      },
    );
    return result as ModelComparison;
  }

  async function start(own: AbortController): Promise<void> {
    [running, state] = [own, { progress: { kind: 'personal', share: 0 } }];
    const ended = await compare(own).then(
      (result) => ({ result }),
      ({ message }: Error) => ({ problem: message }),
    );
    if (running === own) [running, state] = [undefined, ended];
  }

  return {
    close: worker.close,
    async ask(asked) {
      if (asked.stop && running) {
        running.abort();
        [running, state] = [undefined, {}];
      } else if (asked.start && !running) void start(new AbortController());
      return state;
    },
  };
}
