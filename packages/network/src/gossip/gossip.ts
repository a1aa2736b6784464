/**
 * Gossip of one run: one topic, small signed messages, each judged once. A judgement costs a signature check, so only
 * a few run at a time; what waits is bounded in all and per sender, and what does not fit is ignored (its author
 * sends it again).
 */
import { type GossipSub, type Message, TopicValidatorResult } from '@libp2p/gossipsub';
import type { PeerId as Libp2pPeerId } from '@libp2p/interface';
import type { PeerId } from '@murmuration/base';
import { gossipBytesMax, type NetworkLimits } from '../defaults.ts';
import { NetworkError, reasonOf } from '../errors.ts';
import { createLog, shortName } from '../log.ts';
import type { OnSend } from '../outgoing.ts';
import { plainBytes } from '../streams/plain-bytes.ts';
import type { MeshSize } from './mesh-size.ts';

const log = createLog('network:gossip');

/** The result of validating a gossip message. */
export type Verdict = 'accept' | 'ignore' | 'reject';

/** Judges a message of its author `from`. */
export type Judge = (from: PeerId, bytes: Uint8Array) => Verdict | Promise<Verdict>;

const results: Readonly<Record<Verdict, TopicValidatorResult>> = {
  accept: TopicValidatorResult.Accept,
  ignore: TopicValidatorResult.Ignore,
  reject: TopicValidatorResult.Reject,
};

/** What libp2p's interface of gossipsub leaves out. The options are read at each heartbeat. */
interface Mesh {
  readonly opts: object;
  getMeshPeers(topic: string): readonly string[];
}

interface Waiting {
  readonly sender: string;
  start(): void;
}

/** Judges and publishes the messages of one run. */
export class RunGossip {
  readonly #gossip: GossipSub;
  readonly #topic: string;
  readonly #onMessage: Judge;
  readonly #limits: NetworkLimits;
  readonly #onSend: OnSend | undefined;
  readonly #queue: Waiting[] = [];
  readonly #waitingOf = new Map<string, number>();
  #running = 0;
  #takesPart = false;

  constructor(gossip: GossipSub, topic: string, onMessage: Judge, limits: NetworkLimits, onSend?: OnSend) {
    this.#gossip = gossip;
    this.#topic = topic;
    this.#onMessage = onMessage;
    this.#limits = limits;
    this.#onSend = onSend;
  }

  start(): void {
    this.#takesPart = true;
    this.#gossip.topicValidators.set(this.#topic, (sender, message) => this.#judge(sender, message));
    this.#gossip.subscribe(this.#topic);
  }

  stop(): void {
    this.#takesPart = false;
    this.#gossip.unsubscribe(this.#topic);
  }

  get takesPart(): boolean {
    return this.#takesPart;
  }

  /** Neighbours in the run's mesh now. */
  neighbours(): number {
    return (this.#gossip as unknown as Mesh).getMeshPeers(this.#topic).length;
  }

  isListening(): boolean {
    return this.#gossip.getTopics().includes(this.#topic);
  }

  /** Changes how many neighbours there are to be, from the next heartbeat on. */
  resize({ wanted, min, max, outbound, isListening }: MeshSize): void {
    const { opts } = this.#gossip as unknown as Mesh;
    Object.assign(opts, { D: wanted, Dlo: min, Dhi: max, Dout: outbound });
    if (!this.#takesPart || isListening === this.isListening()) return;
    if (isListening) this.#gossip.subscribe(this.#topic);
    else this.#gossip.unsubscribe(this.#topic);
  }

  async publish(bytes: Uint8Array): Promise<void> {
    if (bytes.length > gossipBytesMax)
      throw new NetworkError(
        `a gossip message has at most ${gossipBytesMax} bytes, got ${bytes.length}; publish a blob's name instead`,
        { code: 'too-long', length: bytes.length, lengthMax: gossipBytesMax },
      );
    if (this.#gossip.getSubscribers(this.#topic).length > 0) this.#onSend?.({ protocol: 'gossip', bytes });
    const { recipients } = await this.#gossip.publish(this.#topic, bytes);
    log(() => `published ${bytes.length} bytes to ${recipients.length} neighbors`);
  }

  async #judge(sender: Libp2pPeerId, message: Message): Promise<TopicValidatorResult> {
    const { length } = message.data;
    const decide = (verdict: Verdict, reason: string): TopicValidatorResult => {
      const author = message.type === 'signed' ? shortName(message.from.toString()) : 'nobody';
      log(() => `${length} bytes by ${author} from ${shortName(sender.toString())}: ${verdict}${reason}`);
      return results[verdict];
    };
    if (length > gossipBytesMax) return decide('reject', `, expected at most ${gossipBytesMax} bytes`);
    if (message.type !== 'signed') return decide('reject', ', expected a signature');
    if (!(await this.#enter(sender.toString()))) return decide('ignore', ', the validation queue is full');
    try {
      const verdict = await this.#onMessage(message.from.toString() as PeerId, plainBytes(message.data));
      return decide(verdict, '');
    } catch (error) {
      return decide('ignore', `, validation failed: ${reasonOf(error)}`);
    } finally {
      this.#leave();
    }
  }

  /** Waits for a turn; false when too many wait already. */
  #enter(sender: string): Promise<boolean> {
    if (this.#running < this.#limits.judgedAtOnce) {
      this.#running++;
      return Promise.resolve(true);
    }
    const waiting = this.#waitingOf.get(sender) ?? 0;
    if (this.#queue.length >= this.#limits.waitingMax || waiting >= this.#limits.waitingPerPeerMax)
      return Promise.resolve(false);
    this.#waitingOf.set(sender, waiting + 1);
    return new Promise((resolve) => {
      this.#queue.push({ sender, start: () => resolve(true) });
    });
  }

  #leave(): void {
    const next = this.#queue.shift();
    if (!next) {
      this.#running--;
      return;
    }
    const waiting = (this.#waitingOf.get(next.sender) ?? 1) - 1;
    if (waiting === 0) this.#waitingOf.delete(next.sender);
    else this.#waitingOf.set(next.sender, waiting);
    next.start();
  }
}
