/**
 * The connections between volunteers and hosts, and the pool ports of both. A host is an ordinary peer. A client is
 * whatever asks it: a peer with a full replica, a light volunteer, or a Sybil identity. A dead peer sends no reset, so
 * only a timeout ends a request to it.
 */
import {
  type Cid,
  decodeCbor,
  encodeCbor,
  type PeerId,
  type Random,
  type RunConfig,
} from '@murmuration/base';
import type {
  HostPorts,
  PoolHost,
  PoolInit,
  PoolReply,
  PoolRequest,
  VolunteerPorts,
} from '@murmuration/session';
import { type Cancellation, Deferred, type Pending } from '@murmuration/session';
import { rethrow } from '../errors.ts';
import { CrowdWatch } from '../judge/crowd-watch.ts';
import type { Judge } from '../judge/judge.ts';
import { QueueWatch } from '../judge/queue-watch.ts';
import type { VolunteerWatch } from '../judge/volunteer-watch.ts';
import type { Keys } from '../keys.ts';
import type { Life, SimPeer } from '../peers/peer.ts';
import type { Disk } from '../ports/disk.ts';
import type { Crowd } from '../scenarios/crowd.ts';
import type { Scenario } from '../scenarios/scenario.ts';
import { drawMs } from '../time/distribution.ts';
import type { World } from '../time/world.ts';

export interface Client extends Pick<Life, 'later'> {
  readonly id: PeerId;
  readonly uploadMs: number;
  /** Of an honest one. */
  readonly watch?: VolunteerWatch;
  /** Always, unless given. */
  reaches?(member: PeerId): boolean;
  /** `undefined`: the upload never ends. */
  blobOf(blob: Cid): Uint8Array | undefined;
}

interface Server {
  readonly life: Life;
  readonly host: PoolHost;
  readonly queue: QueueWatch;
}

interface Shared {
  readonly scenario: Scenario;
  readonly run: RunConfig;
  readonly world: World;
  readonly judge: Judge;
  readonly keys: Keys;
}

/** Resolves with nothing when canceled. */
function unlessCanceled<Value>(cancellation: Cancellation): Deferred<Value | undefined> {
  const result = new Deferred<Value | undefined>();
  cancellation.onCancel(() => result.resolve(undefined));
  return result;
}

export class PoolNetwork {
  readonly run: PoolInit['run'];
  readonly watch: CrowdWatch;
  readonly #shared: Shared;
  readonly #random: Random;
  readonly #servers = new Map<PeerId, Server>();
  readonly #uploaders = new Map<PeerId, Client>();

  constructor(shared: Shared, random: Random) {
    this.#shared = shared;
    this.#random = random;
    this.run = shared.run as PoolInit['run'];
    this.watch = new CrowdWatch(shared.judge, this.run.pools.anonymousShare);
  }

  delayMs(): number {
    return drawMs(this.#shared.scenario.latency, this.#random);
  }

  /** The member, if it runs and does not drop this. */
  serving(member: PeerId, what: NonNullable<Crowd['badHosts']>[number]['drops']): SimPeer | undefined {
    const { scenario, world } = this.#shared;
    const peer = this.#servers.get(member)?.life.peer;
    const isBad = scenario.crowd?.badHosts?.some(
      (bad) => bad.peer === peer?.index && bad.drops === what && world.now >= bad.fromMs,
    );
    return peer?.life && !isBad ? peer : undefined;
  }

  listen(life: Life, host: PoolHost): QueueWatch {
    const { world, judge } = this.#shared;
    const queue = new QueueWatch({
      host,
      roundMs: this.run.pools.roundMs,
      blobBytesMax: this.run.delta.blobBytesMax,
      now: () => world.now,
      isInvited: (peer) => this.watch.invited.has(peer),
      complain: judge.complain,
      onTurn: (error) => this.watch.noteTurn(error),
    });
    this.#servers.set(life.peer.id, { life, host, queue });
    return queue;
  }

  hostPorts({ id, disk }: SimPeer): HostPorts {
    const { scenario, keys } = this.#shared;
    return {
      ...keys.componentsOf(id),
      role: 'host',
      places: scenario.crowd?.places ?? 0,
      rates: () => ({}),
      addressesOf: () => ['/ip4/192.0.2.1/tcp/4150'],
      load: () => disk.pool,
      save(bytes) {
        disk.pool = bytes;
      },
      pull: (from, blob, bytesMax, cancellation) => {
        const { life, queue } = this.#servers.get(id) as Server;
        cancellation.onCancel(queue.pulls(from, bytesMax));
        const result = unlessCanceled<Uint8Array>(cancellation);
        const client = this.#uploaders.get(from) as Client;
        client.later(this.delayMs() + client.uploadMs, () => {
          const bytes = client.blobOf(blob);
          if (!bytes) return;
          if (client.watch) client.watch.bytes += bytes.length;
          life.later(this.delayMs(), () => result.resolve(bytes));
        });
        return result;
      },
    };
  }

  volunteerPorts(
    client: Client & { readonly watch: VolunteerWatch },
    disk: Pick<Disk, 'pool'>,
    handOver: VolunteerPorts['handOver'],
  ): VolunteerPorts {
    const { keys, judge } = this.#shared;
    return {
      role: 'volunteer',
      verify: keys.componentsOf(client.id).verify,
      handOver,
      ask: (member, request, cancellation) => this.ask(client, member, request, cancellation),
      useSources: () => undefined,
      load: () => disk.pool,
      save(bytes) {
        disk.pool = bytes;
        client.watch.saved(bytes);
      },
      onStatus(status) {
        if (status.state !== 'seeking') return;
        client.watch.polled(undefined);
        if (status.left) judge.performed(`pool ${status.left.reason}`);
      },
    };
  }

  ask(
    client: Client,
    member: PeerId,
    message: Uint8Array,
    cancellation: Cancellation,
  ): Pending<Uint8Array | undefined> {
    const { id, watch } = client;
    const result = unlessCanceled<Uint8Array>(cancellation);
    const server = client.reaches?.(member) === false ? undefined : this.#servers.get(member);
    const request = decodeCbor(message) as PoolRequest;
    const answer = (bytes: Uint8Array | undefined): void => {
      if (!bytes) return;
      const reply = decodeCbor(bytes) as PoolReply;
      server?.queue.answered(id, reply);
      this.#shared.judge.performed(`pool ${reply.kind === 'refused' ? reply.reason : reply.kind}`);
      client.later(this.delayMs(), () => {
        if (watch) watch.bytes += message.length + bytes.length;
        if (request.kind === 'poll' && !cancellation.isCancelled) watch?.polled(reply);
        result.resolve(bytes);
      });
    };
    if (request.kind === 'offer') this.#uploaders.set(id, client);
    server?.life.later(this.delayMs(), () => {
      server.queue.asked(id, request);
      if (request.kind === 'offer' && !this.serving(member, 'offers'))
        answer(encodeCbor({ kind: 'accepted' }));
      else server.host.serve(id, message).then(answer, rethrow);
    });
    return result;
  }
}
