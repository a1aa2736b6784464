/** One value of everything that is signed, sent or stored, made from fixed keys, as the bytes of this release. */
import {
  cidOf,
  decodeCbor,
  encodeCbor,
  encodeRunConfig,
  exampleRun,
  type RunConfig,
  runDigest,
  runIdOf,
  strangersVersion,
  trustedVersion,
} from '@murmuration/base';
import {
  createInvitation,
  createOpening,
  genesisBlockId,
  LedgerProver,
  parseOpening,
  signExclusion,
  signInvitation,
  signOpening,
} from '@murmuration/protocol';
import { buildRecord, genesisRecord } from '../src/ledger/block-record.ts';
import { encodeEntry } from '../src/ledger/entry.ts';
import { genesisState } from '../src/ledger/genesis-state.ts';
import { nextState, stateRootOf } from '../src/ledger/next-state.ts';
import { reopened } from '../src/ledger/opened-record.ts';
import { changeOf, encodeChange } from '../src/ledger/roster-change.ts';
import { type Certificate, encodeCertificate } from '../src/statements/certificate.ts';
import { encodeAgreedEnding, encodeEnding, parseEnding } from '../src/statements/ending.ts';
import { createEvidence, type Deed, deedOf } from '../src/statements/evidence.ts';
import { decodeHeader, encodeHeader } from '../src/statements/header.ts';
import { parseInvitation } from '../src/statements/invitation.ts';
import { decodeStatement } from '../src/statements/read-statement.ts';
import { encodeLeave, encodeRekey, parseRekey, type RekeyRequest } from '../src/statements/request.ts';
import {
  contributionBody,
  encodeInvitationStatement,
  encodeMessage,
  encodeProposal,
  encodeSigned,
  presenceBody,
  withRekey,
} from '../src/statements/statement.ts';
import { type Choice, voteBody } from '../src/statements/vote.ts';
import { createKey, createRun, type Key } from './harness.ts';

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');

/** The run of the fixture: three founders, and the one block that they have settled. */
function createChain() {
  const keys = [1, 2, 3].map(createKey);
  const [first, second, third] = keys as [Key, Key, Key];
  const run = createRun(keys.map(({ peer }) => peer));
  const runId = runIdOf(run);
  const digest = runDigest(runId);
  const { hash, sign, verify } = first.components;
  const base = genesisBlockId(runId);
  const blob = cidOf(Uint8Array.of(1, 2, 3));
  const draft = { base, baseHeight: 0, blob, blobBytes: 3, norm: 1.5, tokens: 640, steps: 5, loss: 2.25 };
  const bytes = encodeSigned('contribution', contributionBody(digest, first.peer, 1, draft), sign);
  const announced = decodeStatement(bytes, hash);
  if (announced.kind !== 'contribution') throw new Error('expected a contribution');
  const { contribution } = announced;
  const list = encodeCbor([bytes]);
  const tensors = cidOf(Uint8Array.of(4, 5, 6));
  const state = nextState(run, genesisState(run), 1, [contribution], []);
  const headerBytes = encodeHeader({
    run: digest,
    epoch: 0,
    view: 0,
    height: 1,
    parent: base,
    proposer: first.peer,
    list: cidOf(list),
    listBytes: list.length,
    tensors,
    root: stateRootOf(tensors, state, hash),
    changes: [],
  });
  const block = cidOf(headerBytes, 'dag-cbor');
  const rules = { run, runId, runDigest: digest, hash, verify };
  const header = decodeHeader(headerBytes);
  const settled = [{ contribution, bytes }];
  const { record, problem } = buildRecord(rules, genesisRecord(rules), block, header, headerBytes, settled);
  if (!record) throw new Error(problem);
  return {
    first,
    second,
    third,
    rules,
    base,
    announced: { contribution, bytes },
    state,
    headerBytes,
    block,
    record,
  };
}

type Chain = ReturnType<typeof createChain>;

/** A vote on that block. */
function voteOn(
  { first, rules, base, block }: Chain,
  choice: Choice,
  key = first,
  voteKey = key,
): Uint8Array {
  const place = { epoch: 0, opened: base, view: 0, voter: key.peer };
  const body = voteBody(rules.runDigest, {
    ...place,
    choice,
    block: choice === 'skip' ? undefined : block,
  });
  return encodeSigned('vote', body, voteKey.components.sign);
}

function certificateOf(chain: Chain): Certificate {
  const { first, second, rules, base, block } = chain;
  const signatures = [first, second].map((key) => {
    const statement = decodeStatement(voteOn(chain, 'finalize', key), rules.hash);
    if (statement.kind !== 'vote') throw new Error('expected a vote');
    return statement.signature;
  });
  return {
    epoch: 0,
    opened: base,
    view: 0,
    choice: 'finalize',
    block,
    signers: [0, 1],
    signatures,
    rekeys: [],
  };
}

/** What members sign and send about the block. */
function votingBytes(chain: Chain, rekey: RekeyRequest) {
  const { first, third, rules, base, announced, headerBytes, block } = chain;
  const { runDigest: digest } = rules;
  const { peer, components } = first;
  const certificate = certificateOf(chain);
  const presence = {
    peer,
    life: 1_790_000_000_000,
    count: 7,
    epoch: 0,
    view: 1,
    head: 1,
    final: 1,
    block,
    holds: ['0123456789abcdef'],
    opening: null,
  };
  const proposal = {
    epoch: 0,
    opened: base,
    view: 0,
    after: -1,
    block,
    headerBytes,
    proposer: peer,
    contributions: [announced.contribution.cid],
  };
  const [skipped, finalized] = (['skip', 'finalize'] as const).map((choice) =>
    deedOf(decodeCbor(voteOn(chain, choice))),
  );
  return {
    contribution: announced.bytes,
    presence: encodeSigned('presence', presenceBody(digest, presence), components.sign),
    proposal: encodeProposal(digest, proposal, components),
    notarize: voteOn(chain, 'notarize'),
    skip: voteOn(chain, 'skip'),
    finalize: voteOn(chain, 'finalize'),
    certificate: encodeCertificate(digest, certificate),
    voteByNewKey: withRekey(voteOn(chain, 'notarize', first, third), rekey),
    certificateByNewKey: encodeCertificate(digest, { ...certificate, rekeys: [rekey] }),
    evidence: createEvidence(skipped as Deed, finalized as Deed, undefined).bytes,
    message: encodeMessage([announced.bytes, voteOn(chain, 'notarize')]),
  };
}

/** What changes the roster. */
function changingBytes({ first, rules }: Chain, rekey: RekeyRequest) {
  const { sign } = first.components;
  const guest = createKey(4).peer;
  const terms = createInvitation({ runId: rules.runId, guest, role: 'member', expires: 9, uses: 1 });
  const invitation = signInvitation(terms, first.peer, sign);
  const exclusion = {
    run: rules.runDigest,
    founder: first.peer,
    peer: guest,
    state: 'excluded',
    number: 7,
  } as const;
  return {
    invitation,
    exclusion: signExclusion(exclusion, sign),
    leave: encodeLeave({ run: rules.runDigest, peer: first.peer, since: 0 }, sign),
    rekey: rekey.bytes,
    change: encodeChange(changeOf('admit', invitation)),
    invitationStatement: encodeInvitationStatement(parseInvitation(invitation)),
  };
}

/** What the ledger keeps, and what shows a share of it. */
function ledgerBytes(chain: Chain) {
  const { first, rules, headerBytes, state, record } = chain;
  const ledgerEntry = encodeEntry(rules.runDigest, record, certificateOf(chain));
  const prover = new LedgerProver(rules, first.components);
  const fault = prover.take(ledgerEntry);
  if (fault) throw new Error(fault.reason);
  return {
    header: headerBytes,
    ledgerState: encodeCbor(state),
    ledgerEntry,
    shareProof: prover.prove(first.peer),
  };
}

/** What came with format 2: two founders move the run's end. */
export function endingFixture(): Record<string, string> {
  const { first, second, rules, state, record } = createChain();
  const terms = { run: rules.runDigest, number: 1, rounds: 900 };
  const [ending, other] = [first, second].map(({ peer, components }) =>
    encodeEnding(terms, peer, components.sign),
  ) as [Uint8Array, Uint8Array];
  const value = encodeAgreedEnding([parseEnding(ending), parseEnding(other)]);
  const change = changeOf('end', value);
  const after = nextState(rules.run, state, 2, [], [change]);
  return {
    ending: hex(ending),
    change: hex(encodeChange(change)),
    ledgerState: hex(encodeCbor(after)),
    stateRoot: hex(stateRootOf(record.block.tensors, after, rules.hash)),
  };
}

/** What came with format 3: one of two founders reopens its run with a spare key. */
export function sparesFixture(): Record<string, string> {
  const [first, second, spare] = [1, 2, 3].map(createKey) as [Key, Key, Key];
  const run = createRun([first.peer, second.peer], { protocol: 3, spares: [spare.peer] });
  const runId = runIdOf(run);
  const { hash, verify } = first.components;
  const rules = { run, runId, runDigest: runDigest(runId), hash, verify };
  const genesis = genesisRecord(rules);
  const terms = { runId, fork: genesis.block.id, height: 0, ...genesis.next, attempt: 0 };
  const unsigned = createOpening({ ...terms, listed: [first.peer], authority: 'founders' });
  const opening = [first, spare].reduce(
    (bytes, { peer, components }) => signOpening(bytes, peer, components.sign),
    unsigned,
  );
  const after = reopened(rules, genesis, parseOpening(opening));
  if (typeof after === 'string') throw new Error(after);
  return {
    settings: hex(encodeRunConfig(run)),
    opening: hex(opening),
    ledgerState: hex(encodeCbor(after.state)),
  };
}

/** What came with format 4: contributions say what their authors promise to the people in their data. */
export function claimsFixture(): Record<string, string> {
  const key = createKey(1);
  const runOf = (asked: NonNullable<RunConfig['privacy']>['asked']): RunConfig =>
    createRun([key.peer], { protocol: 4, privacy: { asked } });
  const run = runOf({ epsilon: 8, delta: 1e-6, unit: 'patient' });
  const base = genesisBlockId(runIdOf(run));
  const blob = cidOf(Uint8Array.of(1, 2, 3));
  const draft = { base, baseHeight: 0, blob, blobBytes: 3, norm: 1.5, tokens: 640, steps: 5, loss: 0 };
  const claim = { epsilon: 7.5, delta: 1e-6, unit: 'patient', mechanism: 'gaussian' } as const;
  const [claimed, unclaimed] = [claim, null].map((promise) => {
    const body = contributionBody(runDigest(runIdOf(run)), key.peer, 1, { ...draft, claim: promise });
    return hex(encodeSigned('contribution', body, key.components.sign));
  }) as [string, string];
  return {
    settings: hex(encodeRunConfig(run)),
    settingsThatAskForNothing: hex(encodeRunConfig(runOf(null))),
    contribution: claimed,
    contributionThatPromisesNothing: unclaimed,
  };
}

/** What came with format 5: a run that is open to strangers, and what its contributions say beside their deltas. */
export function strangersFixture(): Record<string, string> {
  const key = createKey(1);
  const file = cidOf(Uint8Array.of(7, 8, 9));
  const set = { name: 'facts', kind: 'choices', file, bytes: 3, limit: { atLeast: 400_000 } } as const;
  const run = createRun([key.peer], {
    protocol: strangersVersion,
    aggregation: { ...exampleRun.aggregation, weights: 'text' },
    scores: { weigh: true },
    evaluation: { every: 8, sets: [set] },
  });
  const digest = runDigest(runIdOf(run));
  const blob = cidOf(Uint8Array.of(1, 2, 3));
  const base = genesisBlockId(runIdOf(run));
  const draft = { base, baseHeight: 0, blob, blobBytes: 3, norm: 1.5, tokens: 640, steps: 5, loss: 2.25 };
  const scores = { height: 15, values: Uint8Array.of(0, 3, 2, 253) };
  const results = { height: 8, values: [512_000] };
  const [full, short] = [
    { text: 2 ** 20, scores, results },
    { text: 1, scores: null, results: null },
  ].map((testimony) => {
    const body = contributionBody(digest, key.peer, 1, { ...draft, testimony });
    return hex(encodeSigned('contribution', body, key.components.sign));
  }) as [string, string];
  return { settings: hex(encodeRunConfig(run)), contribution: full, contributionThatSaysLittle: short };
}

/** What came with format 6: a trusted run with early stopping, and a contribution to it. */
export function trustedFixture(): Record<string, string> {
  const key = createKey(1);
  const run = createRun([key.peer], { protocol: trustedVersion, trusted: { earlyStopping: true } });
  const blob = cidOf(Uint8Array.of(1, 2, 3));
  const base = genesisBlockId(runIdOf(run));
  const draft = { base, baseHeight: 0, blob, blobBytes: 3, norm: 1.5, tokens: 640, steps: 5, loss: 2.25 };
  const testimony = { text: 1, scores: null, results: null, improving: true };
  const body = contributionBody(runDigest(runIdOf(run)), key.peer, 1, { ...draft, testimony });
  const presence = {
    peer: key.peer,
    life: 1_790_000_000_000,
    count: 7,
    epoch: 0,
    view: 0,
    head: 0,
    final: 0,
    block: base,
    holds: [],
    opening: null,
  };
  const offering = (offers: 'training' | 'votes'): string =>
    hex(
      encodeSigned(
        'presence',
        presenceBody(runDigest(runIdOf(run)), { ...presence, offers }),
        key.components.sign,
      ),
    );
  return {
    settings: hex(encodeRunConfig(run)),
    contribution: hex(encodeSigned('contribution', body, key.components.sign)),
    offersTraining: offering('training'),
    offersVotes: offering('votes'),
  };
}

/** Every kind of bytes of format 1, in hex, by a name. */
export function wireFixture(): Record<string, string> {
  const chain = createChain();
  const { first, third, rules, base, block } = chain;
  const renewal = { run: rules.runDigest, peer: first.peer, since: 0, renewed: 1, key: third.peer };
  const rekey = parseRekey(encodeRekey(renewal, first.components.sign, third.components.sign));
  const bytes = { ...votingBytes(chain, rekey), ...changingBytes(chain, rekey), ...ledgerBytes(chain) };
  return {
    genesis: base,
    block,
    ...Object.fromEntries(Object.entries(bytes).map(([name, value]) => [name, hex(value)])),
  };
}
