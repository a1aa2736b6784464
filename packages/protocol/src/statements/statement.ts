/**
 * The wire. A gossip message is a dag-cbor list of statements, each a byte string: dag-cbor of `{ body, kind, signature
 * }`. A signature covers `murmuration/1/<kind>`, a zero byte and the body; the body names the run and the signer.
 * Certificates, invitations, openings and evidence carry their signatures in the body and have none of their own. Votes
 * and proposals by a key that the ledger does not know yet have the renewal beside the body, as `rekey`.
 */

import { type Cid, decodeCbor, digestOfCid, encodeCbor, type PeerId } from '@murmuration/base';
import { concat } from 'uint8arrays/concat';
import { fromString } from 'uint8arrays/from-string';
import { toString as toText } from 'uint8arrays/to-string';
import type { BlockId, Contribution, ContributionDraft } from '../block.ts';
import type { Hash } from '../rules.ts';
import type { Certificate } from './certificate.ts';
import type { Ending } from './ending.ts';
import type { Evidence } from './evidence.ts';
import type { Header } from './header.ts';
import { encodeInvitation, type Invitation } from './invitation.ts';
import { encodeOpening, type Opening } from './opening.ts';
import type { RekeyRequest, RosterRequest } from './request.ts';
import { signedBytes } from './signing.ts';
import type { EpochId, Vote } from './vote.ts';

/** What a peer says of itself: where it stands, and which blobs it holds. */
export interface Presence {
  readonly peer: PeerId;
  /** The number of the peer's life, and of the presence in it: both rise, so that what is sent again is known. */
  readonly life: number;
  readonly count: number;
  readonly epoch: number;
  readonly view: number;
  readonly head: number;
  readonly final: number;
  /** The block of height `final`. */
  readonly block: BlockId;
  /** First 8 bytes of the CID digest of each contribution whose blob this peer holds and found valid. */
  readonly holds: readonly string[];
  /** The recovery in which these heights are counted; null: the regular chain. */
  readonly opening: Cid | null;
  /** In a trusted run: to train before its start (R144), or to vote as a coordinator without a seat (R145). */
  readonly offers?: 'training' | 'votes';
  /** It asks for a seat as an always-on peer (R150). */
  readonly alwaysOn?: true;
}

export interface Proposal extends EpochId {
  readonly view: number;
  /** The view in which the block that this one builds on (or proposes again) was notarized; −1: the epoch's base. */
  readonly after: number;
  readonly header: Header;
  readonly headerBytes: Uint8Array;
  readonly block: BlockId;
  /** CIDs of the contributions, sorted as in the list. */
  readonly contributions: readonly Cid[];
  readonly proposer: PeerId;
}

export interface Signed {
  readonly run: Uint8Array;
  readonly signer: PeerId;
  readonly signature: Uint8Array;
  /** What the signature covers. */
  readonly signed: Uint8Array;
  /** The whole statement, as it is sent on. */
  readonly bytes: Uint8Array;
  /** Of votes and proposals: makes the key that signed them the signer's, before the ledger says so. */
  readonly rekey: RekeyRequest | undefined;
}

export type SignedStatement = Signed &
  (
    | { readonly kind: 'contribution'; readonly contribution: Contribution }
    | { readonly kind: 'presence'; readonly presence: Presence }
    | { readonly kind: 'proposal'; readonly proposal: Proposal }
    | { readonly kind: 'vote'; readonly vote: Vote }
  );

export type Statement = Pick<Signed, 'run' | 'bytes'> &
  (
    | SignedStatement
    | { readonly kind: 'certificate'; readonly certificate: Certificate }
    | { readonly kind: 'invitation'; readonly invitation: Invitation }
    | { readonly kind: 'evidence'; readonly evidence: Evidence }
    | { readonly kind: 'opening'; readonly opening: Opening }
    | { readonly kind: 'ending'; readonly ending: Ending }
    | { readonly kind: 'leave' | 'rekey'; readonly request: RosterRequest }
  );

/** Bytes of a digest by which presences name a contribution. */
export const prefixBytes = 8;
export const toHex = (bytes: Uint8Array): string => toText(bytes, 'base16');

/** How a presence names a contribution. */
export const holdingOf = (contribution: Cid): string =>
  toHex(digestOfCid(contribution).subarray(0, prefixBytes));

/** The signed parts of a contribution, as its author announces them. */
export const contributionBody = (
  run: Uint8Array,
  author: PeerId,
  sequence: number,
  draft: ContributionDraft,
): Record<string, unknown> => ({
  run,
  author,
  base: draft.base,
  baseHeight: draft.baseHeight,
  sequence,
  blob: draft.blob,
  blobBytes: draft.blobBytes,
  norm: draft.norm,
  tokens: draft.tokens,
  steps: draft.steps,
  loss: draft.loss,
  ...(draft.claim !== undefined && { claim: draft.claim }),
  ...(draft.testimony && { testimony: draft.testimony }),
});

export const presenceBody = (run: Uint8Array, presence: Presence): Record<string, unknown> => ({
  run,
  ...presence,
  holds: fromString(presence.holds.join(''), 'base16'),
});

/** What stands for the names of a proposal's contributions in what is signed. */
export const digestOfNames = (contributions: readonly Cid[], hash: Hash): Uint8Array =>
  hash(concat(contributions.map(digestOfCid)));

/** What the proposer signs: block and contributions by a hash each, so that two proposals make short evidence. */
const proposalBody = (
  run: Uint8Array,
  { epoch, opened, view, after, block, contributions, proposer }: Omit<Proposal, 'header' | 'headerBytes'>,
  hash: Hash,
): Record<string, unknown> => ({
  run,
  epoch,
  opened,
  view,
  after,
  block,
  names: digestOfNames(contributions, hash),
  proposer,
});

/** Signs a proposal; the header and the names of the contributions travel beside the signed body. */
export function encodeProposal(
  run: Uint8Array,
  proposal: Omit<Proposal, 'header'>,
  { hash, sign }: { readonly hash: Hash; readonly sign: (bytes: Uint8Array) => Uint8Array },
): Uint8Array {
  const body = proposalBody(run, proposal, hash);
  return encodeCbor({
    kind: 'proposal',
    body,
    signature: sign(signedBytes('proposal', body)),
    header: proposal.headerBytes,
    contributions: proposal.contributions.map(digestOfCid),
  });
}

/** Signs a body and wraps it; the signature comes beside the statement, for whoever counts it. */
export function signStatement(
  kind: Exclude<SignedStatement['kind'], 'proposal'>,
  body: unknown,
  sign: (bytes: Uint8Array) => Uint8Array,
): { readonly bytes: Uint8Array; readonly signature: Uint8Array } {
  const signature = sign(signedBytes(kind, body));
  return { bytes: encodeCbor({ kind, body, signature }), signature };
}

export const encodeSigned = (...signed: Parameters<typeof signStatement>): Uint8Array =>
  signStatement(...signed).bytes;

/** A vote or proposal with the renewal that makes its key the signer's. */
export const withRekey = (statement: Uint8Array, rekey: RekeyRequest | undefined): Uint8Array =>
  rekey ? encodeCbor({ ...(decodeCbor(statement) as object), rekey: rekey.bytes }) : statement;

/** An invitation as a statement of its own. */
export const encodeInvitationStatement = (invitation: Invitation): Uint8Array =>
  encodeCbor({ kind: 'invitation', body: decodeCbor(encodeInvitation(invitation)) });

/** An opening, with the signatures that it has, as a statement. */
export const encodeOpeningStatement = (opening: Opening): Uint8Array =>
  encodeCbor({ kind: 'opening', body: decodeCbor(encodeOpening(opening)) });

export const encodeMessage = (statements: readonly Uint8Array[]): Uint8Array => encodeCbor(statements);
