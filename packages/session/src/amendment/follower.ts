/**
 * Follows a run's amendments, in a real peer and in the simulator. Its owner alternates between two tasks: `arrival` moves
 * the peer along the chain as far as it is known, and `end` waits, while sessions train, for the next complete succession.
 * The network stays up throughout, since all runs of a chain share it.
 */
import type { Cid } from '@murmuration/base';
import type { Notices } from '@murmuration/network';
import {
  isSameSuccession,
  nameSecret,
  openersNeeded,
  type Succession,
  type Successions,
  signersOf,
} from '@murmuration/protocol';
import type { Cancellation } from '../cancellation.ts';
import { sleep } from '../clock.ts';
import { type Task, wait } from '../task.ts';
import { amendmentEveryMs, approvalMs, holdLeaseMs, lastRoundWaitMs, oldNetworkMs } from './defaults.ts';
import type { AmendmentPorts, NamedRun, OwnAmendment, PendingAmendment, Successor } from './ports.ts';
import { RoundHold } from './round-hold.ts';
import { SuccessionNotices } from './succession-notices.ts';
import { matchingSuccessor, whyNoSuccessor } from './successor.ts';

interface Current extends NamedRun {
  readonly successions: Successions;
}

/** Whether a quorum is left beside the founders that have signed a rival. */
function canComplete(own: Succession, { run, successions }: Current): boolean {
  const lost = successions.all.filter((each) => !isSameSuccession(each, own)).flatMap(signersOf);
  const same = successions.all.filter((each) => isSameSuccession(each, own)).flatMap(signersOf);
  return (
    same.length > 0 &&
    new Set([...same, ...run.founders.filter((peer) => !lost.includes(peer))]).size >= openersNeeded(run)
  );
}

export class AmendmentFollower {
  readonly known: SuccessionNotices;
  readonly #ports: AmendmentPorts;
  readonly #hold: RoundHold;
  #wasHeld = false;
  #requestedMs = Number.NEGATIVE_INFINITY;
  /** Successions that this founder has compared with an approval. */
  readonly #compared = new Set<string>();
  readonly #startedMs: number;
  #current: Current | undefined;
  #pending: PendingAmendment | undefined;

  constructor(ports: AmendmentPorts) {
    this.#ports = ports;
    this.known = new SuccessionNotices(ports);
    this.#hold = new RoundHold(() => ports.clock.now());
    this.#startedMs = ports.clock.now();
  }

  readonly notices: Notices = {
    list: () => [...this.known.notices.list(), ...this.#hold.notices.list()],
    take: (from, notices) => {
      const isValid = this.known.notices.take(from, notices) && this.#hold.notices.take(from, notices);
      this.applyHold();
      return isValid;
    },
  };

  /** Also call it for each new session. */
  applyHold(): void {
    const isHeld = this.#hold.isHeld || Boolean(this.#current?.successions.complete.length);
    if (isHeld || this.#wasHeld) this.#ports.session()?.hold(isHeld);
    this.#wasHeld = isHeld;
  }

  get pending(): PendingAmendment | undefined {
    return this.#pending;
  }

  /** Whether the peer must stay, although its run may have ended. */
  get isUnderWay(): boolean {
    const own = this.#current && this.#ports.own(this.#current.runId);
    return own?.approved !== undefined || this.#wasHeld;
  }

  /** Returns when the peer's run is one to take part in. */
  *arrival(stopped: Cancellation): Task {
    const ports = this.#ports;
    while (!stopped.isCancelled) {
      const runId = ports.runId();
      const run = yield* wait(ports.settingsOf(runId));
      const current = { run, runId, successions: this.known.open({ run, runId }) };
      this.#current = current;
      this.#hold.open(current);
      this.#sign(current);
      yield this.known.exchange();
      while (!stopped.isCancelled && ports.runId() === runId) {
        const linked = ports.nextLinked?.();
        if (!linked && current.successions.complete.length === 0) return;
        this.#report(yield* this.#move(current, linked && (yield* wait(linked))));
        if (ports.runId() === runId) yield* sleep(ports.clock, amendmentEveryMs, stopped);
      }
    }
  }

  *end(stopped: Cancellation): Task {
    const { clock, lastHeight } = this.#ports;
    const current = this.#current as Current;
    let waitedMs = 0;
    while (!stopped.isCancelled) {
      const own = this.#sign(current);
      const { approved, signed } = own;
      yield* this.#holdRounds(current, own, stopped);
      if (stopped.isCancelled) return;
      const [ended] = current.successions.complete;
      if (!ended)
        this.#report(approved && { needs: 'signatures', successors: signed ? [signed.successor] : [] });
      else if (lastHeight() >= ended.height || waitedMs >= lastRoundWaitMs) return;
      else waitedMs += amendmentEveryMs;
      yield* sleep(clock, amendmentEveryMs, stopped);
    }
  }

  /** R607: While `murmur amend` asks for it, and from this founder's signature on, unless the signatures have split. */
  *#holdRounds(
    current: Current,
    { hold, signed, approvedMs = 0 }: OwnAmendment,
    stopped: Cancellation,
  ): Task {
    const { clock, session, forkAt, lastHeight, surveyHead } = this.#ports;
    const network = this.#ports.network();
    const isAsked = hold !== undefined && Math.abs(clock.wallMs() - hold.renewedMs) < holdLeaseMs;
    const requests = signed
      ? canComplete(signed, current) && clock.wallMs() - approvedMs < approvalMs
      : isAsked;
    const isRenewed = requests && (isAsked || clock.now() - this.#requestedMs > holdLeaseMs / 3);
    const isDue = isRenewed || requests !== this.#hold.requests;
    this.#hold.requests = requests;
    this.applyHold();
    if (!isDue || !network || current.successions.complete.length > 0) return;
    this.#requestedMs = clock.now();
    const { voters = [] } = session()?.view ?? forkAt(current, lastHeight())?.state ?? {};
    const peers = network
      .connected()
      .filter((peer) => voters.includes(peer) || current.run.founders.includes(peer));
    yield this.known.exchange(peers);
    if (isAsked && !stopped.isCancelled) yield surveyHead?.(current, hold.request, peers);
  }

  /** R603: A founder's peer signs the succession that its own ledger gives for the amendment that its owner has approved. */
  #sign(current: Current): OwnAmendment {
    const { lastHeight, forkAt, sign } = this.#ports;
    const own = this.#ports.own(current.runId);
    const { approved, signed } = own;
    if (signed) this.known.take(signed);
    if (signed || !approved) return own;
    for (const succession of current.successions.all) {
      const pair = `${succession.successor} ${approved.signatures[0]?.signature}`;
      if (succession.height > lastHeight() || this.#compared.has(pair)) continue;
      const successor = matchingSuccessor(forkAt, current, approved, succession);
      if (successor) sign(approved, successor);
      this.#compared.add(pair);
      if (successor) return this.#sign(current);
    }
    return own;
  }

  /** Moves to the next run, or returns what that needs of the owner. */
  *#move(current: Current, linked: Cid | undefined): Task<PendingAmendment | undefined> {
    const { clock, secret, settingsOf, badAmendment, review, lastHeight, move } = this.#ports;
    const own = this.#sign(current);
    const candidates = current.successions.complete.filter(
      ({ successor }) => !linked || successor === linked,
    );
    const successors = candidates.map(({ successor }) => successor);
    const [succession, rival] = candidates;
    if (!succession) return undefined;
    if (rival) return { needs: 'choice', successors };
    if (!linked && secret && !secret.has(succession.secret)) {
      const approved = own.approved?.secret;
      if (!approved || nameSecret(approved) !== succession.secret) return { needs: 'link', successors };
      if (clock.now() - this.#startedMs < oldNetworkMs) return undefined;
      yield this.known.exchange();
      yield secret.change(approved);
    }
    const runId = succession.successor;
    const signed = own.signed?.successor === runId ? own.successor : undefined;
    const run = signed ?? (yield* wait(settingsOf(runId)));
    const flaw = whyNoSuccessor(current, succession, run);
    if (flaw)
      throw badAmendment(
        `Cannot follow the founders' amendment ${runId}: ${flaw}. Update murmur, or ask the founders.`,
      );
    // A link is consent to the settings of all runs up to its own.
    const { problem, asksOwner } = review ? yield* wait(review(current.run, { run, runId })) : {};
    if (problem && !linked) return { needs: 'policy', successors, problem };
    if (own.accepted !== runId) {
      // No founder has reviewed the loss of these rounds, not even for a roll-back.
      const lost = lastHeight() - succession.height;
      const rounds = lost === 1 ? 'round' : `${lost} rounds`;
      if (lost > 0)
        return {
          needs: 'consent',
          successors,
          problem: `It discards this peer's last ${rounds}, which its signer lacked; export the model first.`,
        };
      if (asksOwner && !signed && !linked) return { needs: 'consent', successors };
    }
    yield move(current.run, run as Successor);
    return undefined;
  }

  #report(pending: PendingAmendment | undefined): void {
    if (JSON.stringify(pending) === JSON.stringify(this.#pending)) return;
    this.#pending = pending;
    if (pending) this.#ports.onPending(pending);
  }
}
