/**
 * The data directory of a founder of an old run, from which a real peer can continue. Blocks are built and signed by the
 * protocol's own code, but nothing was trained: deltas are only names, and θ stays θ₀. The other voters are keys in memory.
 * One of them ends each epoch by renewing its vote key, and all leave with the last block.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { assert, cidOf, encodeCbor, nameVector, type PeerId, vectorBytes } from '@murmuration/base';
import { initializeParameters, parametersOf, readModel } from '@murmuration/graph';
import { createRun, freshNonce, storeRun, textModel } from '@murmuration/peer';
import type { NamedRun } from '@murmuration/session';
import { hashBytes, openStore, type Store } from '@murmuration/store';
import { LedgerIndex } from '../../packages/peer/src/ledger/ledger-index.ts';
import { auditRules } from '../../packages/protocol/src/ledger/audit.ts';
import {
  type Announcement,
  type BlockRecord,
  buildRecord,
  encodeList,
  genesisRecord,
  listCid,
} from '../../packages/protocol/src/ledger/block-record.ts';
import { decodeAnnouncement, encodeEntry } from '../../packages/protocol/src/ledger/entry.ts';
import { nextState, stateRootOf } from '../../packages/protocol/src/ledger/next-state.ts';
import { type Change, changeOf, encodeChange } from '../../packages/protocol/src/ledger/roster-change.ts';
import { encodeEpochEnd } from '../../packages/protocol/src/ledger/share-prover.ts';
import { encodeState } from '../../packages/protocol/src/ledger/state-bytes.ts';
import { keyOf, type Member, quorumOf } from '../../packages/protocol/src/roster.ts';
import type { Rules } from '../../packages/protocol/src/rules.ts';
import { encodeHeader } from '../../packages/protocol/src/statements/header.ts';
import { encodeLeave, encodeRekey } from '../../packages/protocol/src/statements/request.ts';
import { signedBytes } from '../../packages/protocol/src/statements/signing.ts';
import { contributionBody, encodeSigned } from '../../packages/protocol/src/statements/statement.ts';
import { voteBody } from '../../packages/protocol/src/statements/vote.ts';
import { type Identity, identityIn, newKeyText } from '../../packages/store/src/identity.ts';

export interface OldRunInit {
  readonly directory: string;
  /** A multiple of `snapshotEvery`, as is `validRounds`. */
  readonly rounds: number;
  /**
   * So many of the last entries form a chain. Of earlier blocks only the ends of epochs are built, and indexed as a peer
   * would have; their entries are invalid copies, of the right size.
   */
  readonly validRounds: number;
  readonly epochRounds: number;
  readonly voters: number;
  readonly authors: number;
  /** Of a round. Default: 50. */
  readonly steps?: number;
}

export const snapshotEvery = 64;

const newKey = (): Identity => identityIn(newKeyText(), 'a new key');

class Chain {
  readonly rules: Rules;
  tip: BlockRecord;
  readonly #init: OldRunInit;
  readonly #keys: Map<PeerId, Identity>;

  constructor(init: OldRunInit, named: NamedRun, keys: readonly Identity[]) {
    this.rules = auditRules(named, { hash: hashBytes, verify: () => true });
    this.tip = genesisRecord(this.rules);
    this.#init = init;
    this.#keys = new Map(keys.map((key) => [key.peer, key]));
  }

  /** Builds the block of any later height, and returns its entry. */
  certify(height: number): Uint8Array {
    const { rules } = this;
    const parent = { ...this.tip, parent: undefined, block: { ...this.tip.block, height: height - 1 } };
    const { state, next, block } = parent;
    const announcements = state.voters
      .slice(-this.#init.authors)
      .map((author) => this.#announce(author, height))
      .sort((a, b) => (a.contribution.cid < b.contribution.cid ? -1 : 1));
    const list = encodeList(announcements);
    const changes = this.#changesAt(height);
    const contributions = announcements.map(({ contribution }) => contribution);
    const header = {
      run: rules.runDigest,
      epoch: next.epoch,
      view: height,
      height,
      parent: block.id,
      proposer: block.proposer,
      list: listCid(list, hashBytes),
      listBytes: list.length,
      tensors: block.tensors,
      root: stateRootOf(
        block.tensors,
        nextState(rules.run, state, height, contributions, changes),
        hashBytes,
      ),
      changes: changes.map(encodeChange),
    };
    const headerBytes = encodeHeader(header);
    const id = cidOf(headerBytes, 'dag-cbor');
    const { record, problem } = buildRecord(rules, parent, id, header, headerBytes, announcements);
    if (!record) throw new Error(problem);
    const vote = { ...next, view: height, choice: 'finalize' as const, block: id };
    const quorum = state.voters.slice(0, quorumOf(rules.run.quorum, state.voters.length));
    const signatures = quorum.map((voter) =>
      this.#signer(keyOf(state, voter) as PeerId)(
        signedBytes('vote', voteBody(rules.runDigest, { ...vote, voter })),
      ),
    );
    record.finality = { ...vote, signers: [...quorum.keys()], signatures, rekeys: [] };
    this.tip = record;
    return encodeEntry(rules.runDigest, record, record.finality);
  }

  #signer(peer: PeerId): Identity['sign'] {
    return (this.#keys.get(peer) as Identity).sign;
  }

  #announce(author: PeerId, height: number): Announcement {
    const run = this.rules.runDigest;
    const work = {
      blob: cidOf(encodeCbor([author, height])),
      blobBytes: 200,
      norm: 1,
      tokens: 128,
      steps: 2,
      loss: 5,
    };
    const body = contributionBody(run, author, height, {
      base: this.tip.block.id,
      baseHeight: height - 1,
      ...work,
    });
    const bytes = encodeSigned('contribution', body, this.#signer(author));
    return { bytes, contribution: decodeAnnouncement(bytes, run, hashBytes).contribution };
  }

  #changesAt(height: number): readonly Change[] {
    const run = this.rules.runDigest;
    const { members, epoch } = this.tip.state;
    const others = members.slice(1).sort((a, b) => (a.peer < b.peer ? -1 : 1));
    if (height === this.#init.rounds)
      return others.map(({ peer, since }) =>
        changeOf('leave', encodeLeave({ run, peer, since }, this.#signer(peer))),
      );
    if (height % this.#init.epochRounds !== 0) return [];
    const { peer, since, renewed } = others[epoch % others.length] as Member;
    const key = newKey();
    this.#keys.set(key.peer, key);
    const terms = { run, peer, since, renewed: renewed + 1, key: key.peer };
    return [changeOf('rekey', encodeRekey(terms, this.#signer(peer), key.sign))];
  }
}

function writeLedger(store: Store, chain: Chain, { rounds, validRounds, epochRounds }: OldRunInit): void {
  const { rules } = chain;
  const index = new LedgerIndex(store, rules.runId);
  const marked = rounds - validRounds;
  let bytes: Uint8Array = new Uint8Array();
  let steps = 0;
  function write(height: number): void {
    const isValid = height > marked - rules.run.lateHeights;
    const endsEpoch = height % epochRounds === 0;
    if (isValid || height === 1) bytes = chain.certify(height);
    else if (endsEpoch) chain.certify(height);
    const { tip } = chain;
    store.putEntry({ height, bytes });
    if (isValid && height % snapshotEvery === 0) store.putState(height, encodeState(tip.state));
    if (endsEpoch && height < marked)
      index.putStep(0, steps++, encodeEpochEnd(rules, { record: tip, certificate: tip.finality }));
    if (height === marked)
      index.write({ series: 0, marks: [{ height, steps, bytes: 0 }] }, encodeState(tip.state));
  }
  for (let first = 1; first <= rounds; first += 4_096)
    store.atomically(() => {
      for (let height = first; height < first + 4_096 && height <= rounds; height++) write(height);
    });
}

async function writeSnapshot(store: Store, { run }: NamedRun, height: number): Promise<void> {
  const graph = await store.getBlob(run.model.graph);
  assert(graph && run.initial.seed, 'the run has a graph and a seed');
  const values = initializeParameters(parametersOf(readModel(graph)), run.initial.seed);
  const { cid: tensors, manifest } = nameVector(values, hashBytes);
  const path = join(store.directory, 'parameters');
  writeFileSync(path, vectorBytes(values));
  await store.adoptSnapshot({ path, height, tensors, size: manifest.size, chunks: manifest.chunks });
}

export async function writeOldRun(init: OldRunInit): Promise<NamedRun> {
  const store = openStore({ directory: init.directory });
  try {
    const keys = [store.identity, ...Array.from({ length: init.voters - 1 }, newKey)];
    const created = createRun({
      name: 'old',
      nonce: freshNonce(),
      founders: keys.map(({ peer }) => peer),
      rounds: init.rounds + 100_000,
      steps: init.steps ?? 50,
      batch: 2,
      model: textModel({ context: 32, width: 32, layers: 1, heads: 2 }),
      snapshotEvery,
      graceMs: 1_000,
      membership: { earnedAfter: 0, stallMs: 0 },
    });
    const named = { run: created.run, runId: created.runId };
    store.bindRun(named.runId);
    await storeRun(store, created);
    writeLedger(store, new Chain(init, named, keys), init);
    await writeSnapshot(store, named, init.rounds);
    return named;
  } finally {
    store.close();
  }
}
