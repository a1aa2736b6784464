import type { PeerId } from '@murmuration/base';
import type { PeerEvent, PeerStatus } from '@murmuration/peer';
import { ConnectionNews } from './connection-news.ts';
import { eventInWords } from './event-in-words.ts';
import { type Level, levelOf } from './event-level.ts';
import { findingsInWords } from './findings-in-words.ts';
import { restReason } from './limits-in-words.ts';
import { withNickname } from './peer-names.ts';
import { RoundSpan } from './round-span.ts';
import { stoppingInWords } from './stopping-in-words.ts';
import { quotingParts } from './study-in-words.ts';

/** A line for people, and whether they should do something. */
export interface News {
  readonly level: Level;
  readonly text: string;
}

export interface EventWordsInit {
  /** Milliseconds, rising. */
  now?(): number;
  /** How peers that come and go are called. */
  nameOf?(peer: PeerId): string;
}

/**
 * Tells events in words. What comes round after round waits in `rounds`, to be told when its reader likes; peers that
 * come and go are told together.
 */
export class EventWords {
  readonly #now: () => number;
  readonly #nameOf: (peer: PeerId) => string;
  readonly #connections: ConnectionNews;
  readonly #nicknames = new Map<PeerId, string>();
  #rounds = new RoundSpan();
  #status: PeerStatus | undefined;
  #self: PeerId | undefined;
  #queuedAt: PeerId | undefined;
  #hasReloaded = false;
  #hasModel = true;
  #isOver = false;

  constructor({ now = () => performance.now(), nameOf = (peer) => peer }: EventWordsInit = {}) {
    this.#now = now;
    this.#nameOf = (peer) => withNickname(nameOf(peer), this.#nicknames.get(peer));
    this.#connections = new ConnectionNews(this.#nameOf);
  }

  /** What is to be told now, after this event. */
  of(event: PeerEvent): News[] {
    switch (event.kind) {
      case 'certified':
      case 'skipped':
      case 'expired':
        this.#rounds.add(event, this.#status);
        return [];
      case 'connected':
      case 'disconnected':
        this.#connections.add(event, this.#now());
        break;
      case 'nickname':
        if (event.nickname === null) this.#nicknames.delete(event.peer);
        else this.#nicknames.set(event.peer, event.nickname);
        return [];
      case 'admitted':
      case 'retired': {
        // Seats change all the time in a trusted run, and nobody's weight depends on them.
        if (this.#status?.trusted) return [];
        const mayBeTrusted = (this.#status?.phase ?? 'starting') === 'starting';
        return mayBeTrusted && event.kind === 'retired' && event.reason === 'silent'
          ? this.#inWords(event, `${event.peer} stops voting as of membership epoch ${event.epoch}`)
          : this.#inWords(event);
      }
      case 'stopping':
        return this.#inWords(event, stoppingInWords(event, this.#nameOf));
      case 'documents': {
        const warnings = [
          ...findingsInWords(event).flatMap((paragraph) => paragraph.split('\n')),
          ...(event.training?.studyWarnings ?? []),
          ...(event.training?.study ? [quotingParts.join('; ')] : []),
        ];
        return this.#inWords(event).concat(warnings.map((text) => ({ level: 'warning', text })));
      }
      case 'data-changed':
        this.#hasReloaded = true;
        return this.#inWords(event);
      case 'sites':
        this.#hasModel = event.training !== false;
        return this.#inWords(event);
      case 'opened':
        if (!this.#hasModel) return [];
        // The model and the device are the same as before.
        return this.#hasReloaded && levelOf(event) === 'info' && !event.isReading ? [] : this.#inWords(event);
      case 'volunteer': {
        // The status has the position in the queue.
        const before = this.#queuedAt;
        this.#queuedAt = event.state === 'queued' ? event.host : undefined;
        return event.state === 'resting' || (before && before === this.#queuedAt) ? [] : this.#inWords(event);
      }
      case 'ended':
      case 'end-moved':
        this.#isOver = event.kind === 'ended';
        return this.#inWords(event);
      case 'rests':
        // The budget is planned to last until the final round.
        if (this.#isOver && event.reason === 'budget-spent')
          return [{ level: 'info', text: restReason(event) }];
        return this.#status?.volunteer
          ? [
              {
                level: levelOf(event),
                text: `training is paused (this peer gives up its place): ${restReason(event)}`,
              },
            ]
          : this.#inWords(event);
      case 'converged':
        return this.#status?.probe
          ? this.#inWords(
              event,
              `converged after round ${event.round}: the sites that are online have nothing more to send`,
            )
          : this.#inWords(event);
      case 'status':
        this.#status = event.status;
        break;
      default:
        return this.#inWords(event);
    }
    const text = this.#connections.take(this.#now());
    // A volunteer connects to members and neighbors only while it needs them.
    return text === undefined || this.#status?.volunteer ? [] : [{ level: 'info', text }];
  }

  /** The rounds since `takeRounds`; `undefined` if nothing has happened in them. */
  get rounds(): string | undefined {
    return this.#rounds.isEmpty ? undefined : this.#rounds.inWords(this.#status);
  }

  /** The same, which are told with that. */
  takeRounds(): string | undefined {
    const { rounds } = this;
    this.#rounds = new RoundSpan();
    return rounds;
  }

  /** People do not know their own peer by its id. */
  #inWords(event: PeerEvent, text: string = eventInWords(event) ?? ''): News[] {
    const peer = 'peer' in event && event.peer !== this.#self ? event.peer : undefined;
    const named =
      peer && event.kind !== 'listening'
        ? text.replace(peer, (id) => withNickname(id, this.#nicknames.get(peer)))
        : text;
    const told = this.#self ? named.replaceAll(this.#self, 'this peer') : named;
    if (event.kind === 'listening') this.#self = event.peer;
    const level = levelOf(event);
    return told === '' ? [] : told.split('\n').map((line) => ({ level, text: line }));
  }
}
