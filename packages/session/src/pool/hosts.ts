/** The members as a volunteer sees them: it asks them, and chooses its host among them. */
import { createRandom, encodeCbor, type PeerId, type Random } from '@murmuration/base';
import type { Cancellation } from '../cancellation.ts';
import { type Clock, within } from '../clock.ts';
import { type Runner, type Task, wait } from '../task.ts';
import { invitersOf } from './credentials.ts';
import { askMs } from './defaults.ts';
import { type PoolReply, type PoolRequest, type ReplyOf, readPoolReply } from './messages.ts';
import type { PoolInit, VolunteerPorts } from './ports.ts';

export interface VolunteerInit extends PoolInit {
  readonly invitation?: Uint8Array | undefined;
}

export interface HostsComponents {
  readonly pool: VolunteerPorts;
  readonly clock: Clock;
  readonly runner: Runner;
  readonly stopped: Cancellation;
}

interface Candidate extends ReplyOf<'summary'> {
  readonly host: PeerId;
  readonly room: number;
  readonly isInviter: boolean;
}

export class Hosts {
  readonly #components: HostsComponents;
  readonly #inviters: readonly PeerId[];
  readonly #random: Random;
  readonly #avoidedUntilMs = new Map<PeerId, number>();

  constructor({ self, invitation }: VolunteerInit, components: HostsComponents) {
    this.#components = components;
    this.#inviters = invitersOf(invitation);
    this.#random = createRandom(`${self}/hosts`);
  }

  /** `undefined` without a valid reply. The member may take `waitMs` to think. */
  *ask(
    member: PeerId,
    request: PoolRequest,
    waitMs = 0,
    cancellation?: Cancellation,
  ): Task<PoolReply | undefined> {
    const { pool, clock, stopped } = this.#components;
    const reply = yield* within(clock, askMs + waitMs, cancellation ?? stopped, (late) =>
      pool.ask(member, encodeCbor(request), late),
    );
    return reply && readPoolReply(reply);
  }

  avoid(host: PeerId, durationMs: number): void {
    this.#avoidedUntilMs.set(host, this.#components.clock.now() + durationMs);
  }

  /**
   * The former host, else an inviter, else a random free place, else the shortest wait. Members name the newer members,
   * because a queued volunteer does not follow the ledger.
   */
  *choose(members: readonly PeerId[], former?: PeerId): Task<Candidate | undefined> {
    const known = yield* this.#survey(members);
    const newer = new Set(known.flatMap((each) => each.members).filter((peer) => !members.includes(peer)));
    const all = [...known, ...(yield* this.#survey([...newer]))].filter(({ places }) => places > 0);
    const same = all.find(({ host }) => host === former);
    if (same) return same;
    const inviters = all.filter(({ isInviter }) => isInviter);
    const hosts = inviters.length > 0 ? inviters : all;
    let place = this.#random.unit() * hosts.reduce((sum, { room }) => sum + room, 0);
    for (const host of hosts) {
      place -= host.room;
      if (place < 0) return host;
    }
    return hosts.sort((a, b) => (a.queued + 1) / a.places - (b.queued + 1) / b.places)[0];
  }

  *#survey(members: readonly PeerId[]): Task<readonly Candidate[]> {
    const { clock, runner } = this.#components;
    const asked = members
      .filter((host) => clock.now() >= (this.#avoidedUntilMs.get(host) ?? 0))
      .map((host) => ({ host, pending: runner.run(this.ask(host, { kind: 'summary' })) }));
    const found: Candidate[] = [];
    for (const { host, pending } of asked) {
      const reply = yield* wait(pending);
      if (reply?.kind !== 'summary') continue;
      const room = Math.max(0, reply.places - reply.volunteers - reply.queued);
      found.push({ ...reply, host, room, isInviter: this.#inviters.includes(host) });
    }
    return found;
  }
}
