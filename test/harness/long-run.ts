/**
 * The folder of a peer that has followed a long run of many: written by the real store and the protocol's encoders, as a
 * peer leaves it that came back by a checkpoint lately. Nothing was trained, so the numbers are made up, and the signatures
 * are empty: whoever only shows a folder checks none.
 */
import { type Cid, cidOf, type PeerId, peerIdOf, runDigest, sha256 } from '@murmuration/base';
import { lastStatus, type MetPeer, type PeerStatus, textModel } from '@murmuration/peer';
import { found } from '@murmuration/run';
import { openStore, type Store } from '@murmuration/store';
import { saveStatus } from '../../packages/peer/src/events/saved-status.ts';
import { putRoundMetrics } from '../../packages/peer/src/session/round-metrics.ts';
import type { Contribution } from '../../packages/protocol/src/block.ts';
import { type Announcement, encodeList, listCid } from '../../packages/protocol/src/ledger/block-record.ts';
import { encodeEntry } from '../../packages/protocol/src/ledger/entry.ts';
import { genesisState } from '../../packages/protocol/src/ledger/genesis-state.ts';
import { nextState, stateRootOf } from '../../packages/protocol/src/ledger/next-state.ts';
import { encodeState } from '../../packages/protocol/src/ledger/state-bytes.ts';
import { encodeHeader } from '../../packages/protocol/src/statements/header.ts';
import { contributionBody, encodeSigned } from '../../packages/protocol/src/statements/statement.ts';

export interface LongRunInit {
  readonly directory: string;
  readonly name: string;
  /** Certified so far. */
  readonly rounds: number;
  /** All of them contribute to each round; the folder's own is one. */
  readonly peers: number;
}

export interface LongRun {
  /** The newest certified round. */
  readonly round: number;
  readonly peers: readonly PeerId[];
  /** Certifies another round, as a running peer notes it. */
  certify(): void;
  /** Says that these are away, and all others connected. */
  tell(away?: readonly PeerId[]): void;
  /** Until then the folder's peer runs. */
  close(): void;
}

/** A run has at most so many founders; the others are guests. */
const foundersMax = 64;
/** At least so many rounds are newer than the checkpoint; the folder has their entries. */
const roundsKept = 100;
const roundMs = 20_000;
const tokensPerRound = 4_096;
/** The common model is measured in one of so many rounds. */
const measuredEvery = 4;

const nameOf = (text: string): Uint8Array => sha256(new TextEncoder().encode(text));
const cidNamed = (text: string): Cid => cidOf(nameOf(text));
const emptySignature = (): Uint8Array => new Uint8Array(64);

/** Of text in nats per byte; the same each time. */
const lossAt = (round: number): number =>
  Math.LN2 * (2 + 6 / (1 + round / 300) + 0.05 * Math.sin(round * 12.9898));

function statusOf(peer: PeerId, { rounds, peers }: LongRunInit): PeerStatus {
  const members = Math.min(foundersMax, peers);
  return {
    ...{ peer, run: 'long', role: 'member', trains: true, phase: 'running', epoch: 0, view: rounds },
    ...{
      round: rounds,
      head: rounds,
      rounds: 2 * rounds,
      stateRoot: '',
      members,
      voters: members,
      votes: true,
    },
    ...{ membersConnected: members, connected: peers - 1, step: 8 * rounds, loss: lossAt(rounds) },
    ...{ tokensPerSecond: 900, unit: 'tokens', time: undefined, device: undefined },
    blobs: { bytes: 2e9, bytesMax: 4e9 },
    surroundings: { reachable: true, tried: [] },
    traffic: { sent: 8e9, received: 9e9, byProtocol: { '/meshsub/1.2.0': { sent: 8e9, received: 9e9 } } },
    loopDelayP99Ms: 3,
    memory: { peer: 3e8, engine: 9e8 },
  };
}

class WrittenRun implements LongRun {
  readonly peers: readonly PeerId[];
  round: number;
  readonly #init: LongRunInit;
  readonly #store: Store;
  readonly #run: Parameters<typeof genesisState>[0];
  readonly #runId: Cid;
  #state: ReturnType<typeof genesisState>;
  #parent: Cid;

  constructor(init: LongRunInit, store: Store, { run, runId }: Awaited<ReturnType<typeof found>>) {
    this.#init = init;
    this.#store = store;
    this.#run = run;
    this.#runId = runId;
    this.peers = [
      ...run.founders,
      ...Array.from({ length: Math.max(0, init.peers - foundersMax) }, (_, n) =>
        peerIdOf(nameOf(`guest ${n}`)),
      ),
    ];
    const { snapshotEvery } = run;
    this.round = Math.max(0, Math.floor((init.rounds - roundsKept) / snapshotEvery) * snapshotEvery);
    this.#state = genesisState(run);
    this.#parent = cidNamed(`block ${this.round}`);
  }

  /** The rounds from before the checkpoint, of which only the metrics are left; then the newest ones. */
  writeHistory(): void {
    const { rounds } = this.#init;
    const nowMs = Date.now();
    this.#store.atomically(() => {
      for (let height = 1; height <= this.round; height++)
        this.#note(
          height,
          this.#contributions(height, this.peers.slice(0, 2)),
          nowMs - (rounds - height) * roundMs,
        );
      this.#store.pruneEntries(0, this.round + 1, []);
      if (this.round > 0) this.#store.putState(this.round, encodeState(this.#state));
      while (this.round < rounds) this.#certify(nowMs - (rounds - this.round - 1) * roundMs);
    });
  }

  certify(): void {
    this.#store.atomically(() => this.#certify(Date.now()));
  }

  tell(away: readonly PeerId[] = []): void {
    const [self, ...others] = this.peers as [PeerId, ...PeerId[]];
    const before = new Map(lastStatus(this.#store)?.met?.map((met) => [met.peer, met]));
    const met = others.map((peer, index): MetPeer => {
      const isConnected = !away.includes(peer);
      const known = before.get(peer);
      const sinceMs = known?.isConnected === isConnected ? known.sinceMs : Date.now();
      const line = { address: `/ip4/203.0.113.${index % 256}/tcp/4150`, isInbound: index % 2 === 0 };
      return { peer, isConnected, sinceMs, ...(isConnected && { ...line, roundTripMs: 20 + (index % 90) }) };
    });
    const status = statusOf(self, this.#init);
    const connected = others.length - away.length;
    const roster = this.#run.founders;
    const membersConnected = roster.filter((peer) => !away.includes(peer)).length;
    saveStatus(this.#store, { ...status, round: this.round, connected, membersConnected }, { roster, met });
  }

  close(): void {
    this.#store.close();
  }

  #contributions(height: number, authors: readonly PeerId[]): readonly Announcement[] {
    return authors
      .map((author) => {
        const draft = {
          base: this.#parent,
          baseHeight: height - 1,
          blob: cidNamed(`delta ${height} of ${author}`),
          blobBytes: 20_000,
          norm: 1,
          tokens: tokensPerRound,
          steps: 8,
          loss: lossAt(height),
        };
        const body = contributionBody(runDigest(this.#runId), author, height, draft);
        const bytes = encodeSigned('contribution', body, emptySignature);
        const contribution: Contribution = {
          ...draft,
          cid: cidOf(bytes, 'dag-cbor'),
          author,
          sequence: height,
        };
        return { contribution, bytes };
      })
      .sort((a, b) => (a.contribution.cid < b.contribution.cid ? -1 : 1));
  }

  #note(height: number, announcements: readonly Announcement[], timeMs: number): void {
    const store: Pick<Store, 'putMetric'> = {
      putMetric: (metric) => this.#store.putMetric({ ...metric, timeMs }),
    };
    const contributions = announcements.map(({ contribution }) => contribution);
    const self = this.peers[0] as PeerId;
    putRoundMetrics(store, { kind: 'certified', height, contributions } as never, { self, time: undefined });
    if (height % measuredEvery !== 0) return;
    store.putMetric({ height, name: 'held-out', value: 1.03 * lossAt(height), timeMs });
    store.putMetric({ height, name: 'held-out-sample', value: 1, timeMs });
  }

  #certify(timeMs: number): void {
    const height = this.round + 1;
    const announcements = this.#contributions(height, this.peers);
    const contributions = announcements.map(({ contribution }) => contribution);
    this.#state = nextState(this.#run, this.#state, height, contributions, []);
    const list = encodeList(announcements);
    const tensors = cidNamed(`parameters ${height}`);
    const headerBytes = encodeHeader({
      run: runDigest(this.#runId),
      epoch: 0,
      view: height,
      height,
      parent: this.#parent,
      proposer: this.peers[0] as PeerId,
      list: listCid(list, sha256),
      listBytes: list.length,
      tensors,
      root: stateRootOf(tensors, this.#state, sha256),
      changes: [],
    });
    const record = { announcements, headerBytes, opening: undefined, block: undefined as never };
    this.#store.putEntry({ height, bytes: encodeEntry(runDigest(this.#runId), record, undefined) });
    if (height % this.#run.snapshotEvery === 0) this.#store.putState(height, encodeState(this.#state));
    this.#note(height, announcements, timeMs);
    this.#parent = cidOf(headerBytes, 'dag-cbor');
    this.round = height;
  }
}

/** Writes the folder, and leaves it open as its running peer does. */
export async function writeLongRun(init: LongRunInit): Promise<LongRun> {
  const { directory, name, rounds, peers } = init;
  const model = textModel({ context: 32, width: 32, layers: 1, heads: 2 });
  const coFounders = Array.from({ length: Math.min(foundersMax, peers) - 1 }, (_, n) =>
    peerIdOf(nameOf(`founder ${n}`)),
  );
  const founded = await found({ directory, name, model, coFounders, rounds: 2 * rounds });
  const store = openStore({ directory });
  const run = new WrittenRun(init, store, founded);
  run.writeHistory();
  run.tell();
  return run;
}
