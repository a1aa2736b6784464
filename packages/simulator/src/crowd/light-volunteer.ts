/** The production `Volunteer` without a replica: it downloads entries and deltas, and believes them. */
import type { Cid, PeerId, Random } from '@murmuration/base';
import type { Block, LedgerEntry } from '@murmuration/protocol';
import {
  Cancellation,
  Deferred,
  EngineLane,
  type EntriesRequest,
  type Pending,
  Runner,
  Volunteer,
} from '@murmuration/session';
import { rethrow } from '../errors.ts';
import type { VolunteerWatch } from '../judge/volunteer-watch.ts';
import type { Setting } from '../peers/setting.ts';
import { createClockPort } from '../ports/clock.ts';
import { invite } from '../run.ts';
import type { Crowd } from '../scenarios/crowd.ts';
import { createClock } from '../time/clock.ts';
import { drawMs } from '../time/distribution.ts';
import { createLightTrainer } from './light-trainer.ts';
import type { Client, PoolNetwork } from './pool-network.ts';

/** A home link downloads so many times as fast as it uploads. */
const downlinkFactor = 5;
/** A snapshot takes as long as so many deltas: 496 MB and 2.1 MB at 124 M parameters. */
const snapshotDeltas = 236;

export class LightVolunteer implements Client {
  readonly id: PeerId;
  readonly uploadMs: number;
  readonly watch: VolunteerWatch;
  readonly #setting: Setting;
  readonly #pools: PoolNetwork;
  readonly #volunteer: Volunteer;
  #head: { readonly block: Cid; readonly height: number };
  #known = 0;
  #delta: Uint8Array | undefined;
  #isGone = false;

  constructor(
    id: PeerId,
    group: Crowd['volunteers'][number],
    setting: Setting,
    pools: PoolNetwork,
    random: Random,
  ) {
    const { run, runId, keys, world, genesis } = setting;
    this.id = id;
    this.uploadMs = drawMs(group.upload, random);
    this.watch = pools.watch.of(id);
    this.#setting = setting;
    this.#pools = pools;
    this.#head = genesis.stand;
    const runner = new Runner(rethrow);
    const invitation = group.invited
      ? invite(keys, runId, run, { guest: id, expires: run.rounds })
      : undefined;
    if (invitation) pools.watch.invited.add(id);
    this.#volunteer = new Volunteer(
      { run: pools.run, runId, self: id, invitation },
      {
        runner,
        lane: new EngineLane(runner),
        stopped: new Cancellation(),
        clock: createClockPort(this, createClock(world, 0, {})),
        pool: pools.volunteerPorts(this, {}, () => this.answer(0, () => undefined)),
        trainer: createLightTrainer(this, drawMs(group.training, random) / run.round.steps, setting, random),
        parameters: { expire: (blob) => this.answer(0, () => this.watch.expired(blob)) },
        storage: {
          putBlob: (_, bytes) =>
            this.answer(0, () => {
              this.#delta = bytes;
            }),
        },
        transport: {
          connected: () => [],
          fetchEntries: (from, request) => this.#fetchEntries(from, request),
        },
        view: () => ({
          phase: 'running',
          head: this.#head,
          known: this.#known,
          members: run.founders,
          end: { rounds: run.rounds, number: 0, height: 0 },
        }),
        post: ({ entries }) => this.#take(entries),
        rests: () => false,
        laneFollowsView: () => true,
        isApplied: () => true,
        onOffer: () => undefined,
      },
    );
  }

  start(): void {
    this.#pools.watch.online.add(this.id);
    this.#volunteer.start();
  }

  kill(): void {
    this.#pools.watch.online.delete(this.id);
    this.#isGone = true;
  }

  blobOf(): Uint8Array | undefined {
    return this.#delta;
  }

  later(delayMs: number, act: () => void): void {
    this.#setting.world.after(delayMs, () => this.#isGone || act());
  }

  answer<Value>(durationMs: number, act: () => Value): Pending<Value> {
    const result = new Deferred<Value>();
    this.later(durationMs, () => result.resolve(act()));
    return result;
  }

  #fetchEntries(from: PeerId, { fromHeight, countMax }: EntriesRequest): Pending<readonly LedgerEntry[]> {
    this.watch.downloads();
    const ledger = this.#pools.serving(from, 'entries')?.disk.ledger ?? [];
    const entries = ledger.slice(fromHeight - 1, fromHeight - 1 + countMax);
    for (const { bytes } of entries) this.watch.bytes += bytes.length;
    return this.answer(2 * this.#pools.delayMs(), () => entries);
  }

  #take(entries: readonly LedgerEntry[]): void {
    const isIdle = this.#head.height === this.#known;
    this.#known = Math.max(this.#known, entries.at(-1)?.height ?? 0);
    if (isIdle) this.#download();
  }

  /** The next block's deltas, or the newest snapshot if that is shorter. */
  #download(): void {
    const { height } = this.#head;
    if (height === this.#known) return;
    const { snapshotEvery, founders, initial } = this.#setting.run;
    const snapshot = this.#known - (this.#known % snapshotEvery);
    const installs = (snapshot - height) * founders.length > snapshotDeltas;
    const block = this.#pools.watch.blocks[installs ? snapshot : height + 1] as Block;
    const deltas = installs ? snapshotDeltas : block.contributions.length;
    this.watch.bytes += installs
      ? 4 * initial.parameters
      : block.contributions.reduce((sum, { blobBytes }) => sum + blobBytes, 0);
    this.later(2 * this.#pools.delayMs() + (deltas * this.uploadMs) / downlinkFactor, () => {
      this.#head = { block: block.id, height: block.height };
      this.#download();
      this.#volunteer.viewChanged();
    });
  }
}
