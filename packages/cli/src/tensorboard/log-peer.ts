/**
 * A peer's curves for TensorBoard, by round. Its events say when to look. Losses and results come from its data directory,
 * which also has those of a start that crashed or had no `--tensorboard`. Speed and traffic are known only as they happen.
 */

import { join } from 'node:path';
import type { RunConfig } from '@murmuration/base';
import { allMetricNames } from '@murmuration/base/metrics';
import {
  evaluationSets,
  knownResults,
  measuredCurve,
  metricCurve,
  type Peer,
  roundMetrics,
  savedConfig,
} from '@murmuration/peer';
import { nameResults } from '@murmuration/protocol';
import { settingsOf } from '@murmuration/run';
import { openStore, type Store } from '@murmuration/store';
import type { Scalar } from './event-messages.ts';
import { openScalarLog, type ScalarLog } from './scalar-log.ts';

export interface PeerLogInit {
  /** Of `--tensorboard`. Each peer of each run has a folder in it, which TensorBoard shows as a run. */
  readonly folder: string;
  /** The peer's data directory. */
  readonly directory: string;
  warn(line: string): void;
}

/** Of the run's and the peer's id: ids begin alike. */
const idEndLength = 8;
const millionths = 1_000_000;

const scalarsAt = (
  step: number,
  timeMs: number,
  values: Readonly<Record<string, number | undefined>>,
): Scalar[] =>
  Object.entries(values).flatMap(([tag, value]) =>
    value === undefined ? [] : [{ tag, step, value, timeMs }],
  );

class Curves {
  readonly #store: Store;
  readonly #log: ScalarLog;
  #nextRound = 0;
  #traffic = { sent: 0, received: 0 };

  constructor(store: Store, log: ScalarLog) {
    this.#store = store;
    this.#log = log;
  }

  addPace(round: number, peer: Peer): void {
    const { traffic, tokensPerSecond, unit } = peer.status();
    this.#log.add(
      scalarsAt(round, Date.now(), {
        [`speed/${unit}_per_second`]: tokensPerSecond || undefined,
        'traffic/sent_bytes': traffic.sent - this.#traffic.sent,
        'traffic/received_bytes': traffic.received - this.#traffic.received,
      }),
    );
    this.#traffic = { sent: traffic.sent, received: traffic.received };
  }

  addLosses(): void {
    const rounds = roundMetrics(this.#store, this.#nextRound);
    this.#nextRound = (rounds.at(-1)?.round ?? this.#nextRound - 1) + 1;
    const sets = evaluationSets(savedConfig(this.#store).evaluate ?? []);
    this.#log.add([
      ...rounds.flatMap(({ round, timeMs, loss, meanLoss }) =>
        scalarsAt(round, timeMs, { 'loss/train': loss, 'loss/train_all_peers': meanLoss }),
      ),
      ...this.#measured('loss/validation', undefined),
      ...sets.flatMap(({ name, path }) => this.#measured(`loss/evaluate/${name}`, path)),
      ...this.#metrics('validation', undefined),
      ...sets.flatMap(({ name, path }) => this.#metrics(`evaluate/${name}`, path)),
    ]);
  }

  addResults(run: RunConfig): void {
    const timeMs = Date.now();
    this.#log.add(
      knownResults(this.#store).agreed.flatMap(({ height: step, values }) =>
        nameResults(run, values).map(({ name, value }) => ({
          tag: `evaluation/${name}`,
          step,
          value: value / millionths,
          timeMs,
        })),
      ),
    );
  }

  #metrics(where: string, set: string | undefined): readonly Scalar[] {
    return allMetricNames.flatMap((name) => {
      const tag = `${name}/${where}`;
      const points = metricCurve(this.#store, { name, set }, this.#log.nextStep(tag));
      return points.map(({ round: step, value }) => ({ tag, step, value, timeMs: Date.now() }));
    });
  }

  #measured(tag: string, set: string | undefined): readonly Scalar[] {
    const { rounds } = measuredCurve(this.#store, set, this.#log.nextStep(tag));
    return rounds.map(({ round: step, loss: value }) => ({ tag, step, value, timeMs: Date.now() }));
  }
}

/** Begins when the peer has entered its run. Returns what writes the last points, once the peer has stopped. */
export function logToTensorboard(peer: Peer, { folder, directory, warn }: PeerLogInit): () => Promise<void> {
  let store: Store | undefined;
  let curves: Curves | undefined;
  let run: Promise<RunConfig> | undefined;
  let hasFailed = false;

  /** A full disk or a removed folder ends the log, not the training. */
  async function attempt(work: () => Promise<void> | void): Promise<void> {
    if (hasFailed) return;
    try {
      await work();
    } catch (error) {
      if (hasFailed) return;
      hasFailed = true;
      warn(
        `Cannot write TensorBoard logs to ${folder}: ${(error as Error).message}. Training continues. ` +
          'Fix the folder and restart the peer to add the missing losses.',
      );
    }
  }

  async function addResults(): Promise<void> {
    if (!curves) return;
    run ??= settingsOf(directory);
    curves.addResults(await run);
  }

  function open(): Promise<void> {
    store = openStore({ directory, readOnly: true });
    const name = [store.lineage()[0]?.runId ?? '', peer.id].map((id) => id.slice(-idEndLength)).join('-');
    curves = new Curves(store, openScalarLog(join(folder, name)));
    return addResults();
  }

  const stopListening = peer.on((event) => {
    if (event.kind === 'opened' && !store) void attempt(open);
    if (event.kind === 'certified') void attempt(() => curves?.addPace(event.round, peer));
    if (event.kind === 'status') void attempt(() => curves?.addLosses());
    if (event.kind === 'evaluated') void attempt(addResults);
  });
  return async () => {
    stopListening();
    await attempt(() => curves?.addLosses());
    await attempt(addResults);
    store?.close();
  };
}
