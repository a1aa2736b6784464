/**
 * Whether a ledger holds, read from its first block on. A `Walk` takes one stored entry after another and builds each
 * block on the one before by the same rules as a replica (docs/protocol §4, R101 to R107), then checks what a replica
 * checked when the block was new: the signatures of the announcements, and finality by the voters of the epoch. The
 * state after each block says who votes next, so the roster is followed and never believed.
 *
 * An entry without a certificate is covered by a later one of its epoch. Until then it follows, but is not final: two
 * chains may grow from one final block. Blame needs care there. If a certified block names another parent than the
 * uncovered one before it, that one is wrong; if nothing certifies the later block, the later block is.
 *
 * Only as many blocks are kept as the next one may refer to, so a ledger may be of any length.
 */
import { type Cid, DigestError, type PeerId, type RunConfig, runDigest } from '@murmuration/base';
import type { Block } from '../block.ts';
import { ProtocolError } from '../errors.ts';
import type { AgreedResults } from '../results.ts';
import { memberOf } from '../roster.ts';
import type { Hash, Rules } from '../rules.ts';
import { endOf, type LedgerState } from '../state.ts';
import { type Certificate, checkFinality } from '../statements/certificate.ts';
import type { Opening, OpeningAuthority } from '../statements/opening.ts';
import { type BlockRecord, buildRecord, electorOf, genesisRecord } from './block-record.ts';
import { readBase } from './checkpoint.ts';
import { type DecodedEntry, decodeAnnouncement, decodeEntry } from './entry.ts';
import { parentOf } from './opened-record.ts';
import type { Change, ChangeKind } from './roster-change.ts';
import { standingFactor } from './standings.ts';

/** Which run's ledger is read. */
export interface AuditInit {
  readonly run: RunConfig;
  readonly runId: Cid;
  /**
   * Of a ledger that begins at a checkpoint: what `openCheckpoint` gave. Its first entry is that of the block after it.
   */
  readonly base?: Uint8Array | undefined;
}

/** `verify` decides what the audit is worth: who only wants to read a ledger that was checked before passes a yes. */
export interface AuditComponents {
  readonly hash: Hash;
  verify(signer: PeerId, bytes: Uint8Array, signature: Uint8Array): boolean;
}

/** The height of an invalid block, and why it is invalid. */
export interface LedgerFault {
  readonly height: number;
  readonly reason: string;
}

/** A change that a block made. */
export interface AuditedChange {
  readonly kind: ChangeKind;
  /** Whom it is about; of an `end`, a founder who signed it. */
  readonly peer: PeerId;
  /** Of an `end`: height of the run's last block from here on. */
  readonly rounds?: number;
}

/** What happened at one height. */
export interface AuditedBlock {
  readonly block: Block;
  /** On the first block of an epoch that began because the one before had stalled. */
  readonly opening: AuditedOpening | undefined;
  readonly changes: readonly AuditedChange[];
  /** Those of its authors that were members. */
  readonly authorsOfRoster: readonly PeerId[];
  /** Who certified it; nobody where a later block's certificate covers it. */
  readonly signers: readonly PeerId[];
  /** Whether that makes it final, with all before it; survivors of a recovery only certify provisionally. */
  readonly isFinal: boolean;
  /** After the block: the epoch of the next one, its members and voters, and all tokens so far. */
  readonly nextEpoch: number;
  readonly members: readonly PeerId[];
  readonly voters: readonly PeerId[];
  readonly tokens: number;
  /** What voters agreed on with this block about earlier states, on the run's evaluation sets. */
  readonly results: readonly AgreedResults[];
  /** What members' scores say of the block's authors; nobody in runs without scores. */
  readonly judged: readonly JudgedAuthor[];
}

/** An author that members have scored. */
export interface JudgedAuthor {
  readonly peer: PeerId;
  /** In so many periods. */
  readonly periods: number;
  /** What that leaves of its weight, in (0, 1], where scores weigh. */
  readonly left: number;
}

export type AuditStep =
  | { readonly audited: AuditedBlock; readonly fault?: undefined }
  | { readonly audited?: undefined; readonly fault: LedgerFault };

/** A ledger that is being read. */
export interface Audit {
  /** Takes the next entry. After a fault every further one gives the same fault. */
  take(entry: Uint8Array): AuditStep;
  /** The newest block that a certificate covers; the block before the first one when there is none. */
  readonly final: {
    readonly block: Block;
    readonly tokens: number;
    /** Where the run ends by what the ledger says so far. */
    readonly rounds: number;
  };
  /** Blocks after it. A ledger that ends with some may be about to get their certificate. */
  readonly uncovered: number;
}

/** A recovery statement that reopened a stalled run, with its signers and the members that it lists. */
export interface AuditedOpening {
  /** The height of the block from which the run continues. */
  readonly height: number;
  readonly authority: OpeningAuthority;
  readonly listed: readonly PeerId[];
  readonly signers: readonly PeerId[];
}

/** A block on the chain, with the one before it. */
export interface Step {
  readonly record: BlockRecord;
  readonly parent: BlockRecord;
  readonly certificate: Certificate | undefined;
  /** What opened its epoch, on the first block of one that stalled before it. */
  readonly opening: Opening | undefined;
  readonly fault?: undefined;
}

/** The chain as far as it was read. */
interface Walk {
  take(entry: Uint8Array): Step | { readonly fault: LedgerFault };
  readonly rules: Rules;
  readonly final: BlockRecord;
  readonly tip: BlockRecord;
}

export const auditRules = ({ run, runId }: AuditInit, { hash, verify }: AuditComponents): Rules => ({
  run,
  runId,
  runDigest: runDigest(runId),
  hash,
  verify,
});

/** Whether a block's own certificate makes it final: one of the regular voters. */
export const isFinal = ({ record, certificate }: Pick<Step, 'record' | 'certificate'>): boolean =>
  certificate !== undefined && record.fork === undefined;

/** A walk that stands before the first block. */
export function createWalk(init: AuditInit, components: AuditComponents): Walk {
  const rules = auditRules(init, components);
  let final = init.base ? readBase(rules, init.base) : genesisRecord(rules);
  let tip = final;
  let fault: LedgerFault | undefined;
  const kept: BlockRecord[] = [];
  for (let at: BlockRecord | undefined = final; at; at = at.parent) kept.unshift(at);
  return {
    rules,
    get final() {
      return final;
    },
    get tip() {
      return tip;
    },
    take(bytes) {
      if (fault) return { fault };
      const step = stepOf(rules, tip, final, bytes);
      if (step.fault) {
        fault = step.fault;
        return { fault };
      }
      tip = step.record;
      if (isFinal(step)) final = tip;
      kept.push(tip);
      while (kept.length > init.run.lateHeights + 1) kept.shift();
      (kept[0] as BlockRecord).parent = undefined;
      return step;
    },
  };
}

function stepOf(
  rules: Rules,
  parent: BlockRecord,
  final: BlockRecord,
  bytes: Uint8Array,
): ReturnType<Walk['take']> {
  const height = parent.block.height + 1;
  const faulty = (reason: string, at = height) => ({ fault: { height: at, reason } });
  const read = readEntry(rules, bytes);
  if (typeof read === 'string') return faulty(read);
  const { entry } = read;
  const { id, header, headerBytes, announcements, certificate } = entry;
  if (header.height !== height)
    return faulty(`block ${height} is missing, and block ${header.height} is in its place`);
  if (header.parent !== parent.block.id) {
    const isCertified =
      certificate && !checkFinality(certificate, rules, { id, view: header.view }, parent.next, parent.state);
    return isCertified && parent !== final
      ? faulty(`certified block ${height} has a different parent`, height - 1)
      : faulty(`its parent is ${header.parent}, but block ${height - 1} is ${parent.block.id}`);
  }
  const base = parentOf(rules, parent, entry);
  if (typeof base === 'string') return faulty(base);
  const { record, problem } = buildRecord(rules, base, id, header, headerBytes, announcements);
  if (!record) return faulty(problem);
  const { next, state } = electorOf(base, header.epoch);
  const doubt = certificate && checkFinality(certificate, rules, record.block, next, state);
  if (doubt) return faulty(doubt);
  if (record.changes.length > 0 && !certificate)
    return faulty(`block ${height} ends its membership epoch without a certificate`, final.block.height + 1);
  const forged = forgedAnnouncement(rules, entry);
  const opening = base === parent ? undefined : entry.opening;
  return forged ? faulty(forged) : { record, parent: base, certificate, opening };
}

/** An entry that could not be read is a fault of the ledger, whatever the bytes are. */
function readEntry(rules: Rules, bytes: Uint8Array): { readonly entry: DecodedEntry } | string {
  try {
    return { entry: decodeEntry(bytes, rules.runDigest, rules.hash) };
  } catch (error) {
    if (error instanceof ProtocolError || error instanceof DigestError) return error.message;
    throw error;
  }
}

function forgedAnnouncement(
  { runDigest: run, hash, verify }: Rules,
  entry: DecodedEntry,
): string | undefined {
  for (const { bytes } of entry.announcements) {
    const { signer, signed, signature } = decodeAnnouncement(bytes, run, hash);
    if (!verify(signer, signed, signature)) return `contribution of ${signer} with an invalid signature`;
  }
  return undefined;
}

const openedBy = ({ height, authority, listed, signatures }: Opening): AuditedOpening => ({
  height,
  authority,
  listed,
  signers: signatures.map(({ peer }) => peer),
});

const auditedChange = (change: Change): AuditedChange =>
  change.kind === 'end'
    ? { kind: 'end', peer: change.ending.signatures[0]?.founder ?? change.peer, rounds: change.ending.rounds }
    : { kind: change.kind, peer: change.peer };

function agreedSince(before: LedgerState, { evaluations }: LedgerState): readonly AgreedResults[] {
  const known = before.evaluations?.agreed.at(-1)?.height ?? 0;
  return evaluations?.agreed.filter(({ height }) => height > known) ?? [];
}

function judgedIn(
  state: LedgerState,
  { contributions }: Pick<Block, 'contributions'>,
): readonly JudgedAuthor[] {
  const authors = new Set(contributions.map(({ author }) => author));
  return (state.standings?.peers ?? [])
    .filter(({ peer }) => authors.has(peer))
    .map(({ peer, scored }) => ({ peer, periods: scored, left: standingFactor(state, peer) }));
}

function auditedOf({ record, parent, certificate, opening }: Step): AuditedBlock {
  const { block, changes, state, next } = record;
  const { voters } = electorOf(parent, block.epoch).state;
  return {
    block,
    opening: opening && openedBy(opening),
    changes: changes.map(auditedChange),
    authorsOfRoster: block.contributions
      .map(({ author }) => author)
      .filter((author) => memberOf(parent.state, author) !== undefined),
    signers: certificate?.signers.map((signer) => voters[signer] as PeerId) ?? [],
    isFinal: isFinal({ record, certificate }),
    nextEpoch: next.epoch,
    members: state.members.map(({ peer }) => peer),
    voters: state.voters,
    tokens: state.tokens,
    results: agreedSince(parent.state, state),
    judged: judgedIn(parent.state, block),
  };
}

/**
 * Reads a ledger from its first block on, one entry after the other, wherever they come from. What only θ can tell
 * (R108) is left to whoever has the deltas: `block.execution` says how they are applied, `block.tensors` what must
 * result.
 *
 * @example
 * const audit = createAudit({ run, runId }, { hash, verify });
 * for await (const { bytes } of entries) {
 *   const { audited, fault } = audit.take(bytes);
 *   if (fault) throw new Error(`block ${fault.height} does not follow: ${fault.reason}`);
 * }
 */
export function createAudit(init: AuditInit, components: AuditComponents): Audit {
  const walk = createWalk(init, components);
  return {
    take(entry) {
      const step = walk.take(entry);
      return step.fault ? { fault: step.fault } : { audited: auditedOf(step) };
    },
    get final() {
      const { block, state } = walk.final;
      return { block, tokens: state.tokens, rounds: endOf(init.run, state).rounds };
    },
    get uncovered() {
      return walk.tip.block.height - walk.final.block.height;
    },
  };
}
