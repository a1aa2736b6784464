/** Statements from bytes: structure and bounds, no signature. */

import { cidOfDigest, decodeCbor, encodeCbor } from '@murmuration/base';
import { equals } from 'uint8arrays/equals';
import type { Contribution } from '../block.ts';
import {
  announcementBytesMax,
  holdsMax,
  messageBytesMax,
  rekeyBytesMax,
  statementsMax,
} from '../defaults.ts';
import { ProtocolError } from '../errors.ts';
import type { Hash } from '../rules.ts';
import { readCertificate } from './certificate.ts';
import { claimField } from './claim.ts';
import { parseEnding } from './ending.ts';
import { parseEvidence, proposalKeys } from './evidence.ts';
import {
  bytesField,
  bytesListField,
  cidField,
  decoding,
  type Fields,
  integerField,
  peerField,
  readFields,
  realField,
  wordField,
} from './fields.ts';
import { decodeHeader, headerBytesMax } from './header.ts';
import { parseInvitation } from './invitation.ts';
import { parseOpening } from './opening.ts';
import { parseRekey, parseRequest } from './request.ts';
import { signedBytes } from './signing.ts';
import type { Presence, Proposal, Statement } from './statement.ts';
import { digestOfNames, prefixBytes, toHex } from './statement.ts';
import { testimonyField } from './testimony.ts';
import { readVote } from './vote.ts';

const contributionKeys = [
  'run',
  'author',
  'base',
  'baseHeight',
  'sequence',
  'blob',
  'blobBytes',
  'norm',
  'tokens',
  'steps',
  'loss',
];

/** Splits a gossip message into statements. Throws `ProtocolError` or `DigestError`. */
export function decodeMessage(bytes: Uint8Array): readonly Uint8Array[] {
  if (bytes.length > messageBytesMax)
    throw new ProtocolError(`message: expected at most ${messageBytesMax} bytes, got ${bytes.length}`, {
      code: 'bad-message',
      length: bytes.length,
    });
  const fields: Fields = { where: 'message', values: { statements: decodeCbor(bytes) } };
  const statements = bytesListField(fields, 'statements', statementsMax);
  if (statements.length === 0)
    throw new ProtocolError('message: expected at least one statement', { code: 'bad-message' });
  return statements;
}

/** Reads one statement's structure and bounds; no signature is checked. Throws `ProtocolError` `bad-message`. */
export const decodeStatement = (bytes: Uint8Array, hash: Hash): Statement =>
  decoding('statement', () => readStatement(bytes, hash));

function readStatement(bytes: Uint8Array, hash: Hash): Statement {
  const value = decodeCbor(bytes);
  const kind = (value as { kind?: unknown } | null)?.kind;
  if (kind === 'certificate' || kind === 'invitation' || kind === 'opening') {
    const { body } = readFields(value, 'statement', ['kind', 'body']).values;
    if (kind === 'certificate') return { kind, bytes, ...readCertificate(body) };
    if (kind === 'opening') {
      const opening = parseOpening(encodeCbor(body));
      return { kind, bytes, run: opening.run, opening };
    }
    const invitation = parseInvitation(encodeCbor(body));
    return { kind, bytes, run: invitation.run, invitation };
  }
  if (kind === 'leave' || kind === 'rekey') {
    const request = parseRequest(bytes);
    return { kind: request.kind, bytes, run: request.run, request };
  }
  if (kind === 'ending') {
    const ending = parseEnding(bytes);
    return { kind, bytes, run: ending.run, ending };
  }
  if (kind === 'evidence') {
    const evidence = parseEvidence(bytes);
    return { kind, bytes, run: evidence.run, evidence };
  }
  const { attached, rekey } = readAttached(value, kind);
  const envelope = readFields(value, 'statement', ['kind', 'body', 'signature', ...attached]);
  const body = envelope.values.body;
  const signature = bytesField(envelope, 'signature', 64);
  const signedKind = wordField(envelope, 'kind', ['contribution', 'presence', 'proposal', 'vote']);
  const common = { signature, signed: signedBytes(signedKind, body), bytes, rekey };
  switch (signedKind) {
    case 'contribution':
      return { kind: signedKind, ...common, ...readContribution(body, bytes, hash) };
    case 'presence':
      return { kind: signedKind, ...common, ...readPresence(body) };
    case 'proposal':
      return { kind: signedKind, ...common, ...readProposal(envelope, hash) };
    case 'vote': {
      const { run, vote } = readVote(body);
      return { kind: signedKind, ...common, run, vote, signer: vote.voter };
    }
  }
}

/** What a statement has beside body and signature. */
function readAttached(value: unknown, kind: unknown) {
  const attached = kind === 'proposal' ? ['header', 'contributions'] : [];
  const given = (value as { rekey?: unknown } | null)?.rekey;
  if (given === undefined || (kind !== 'proposal' && kind !== 'vote')) return { attached, rekey: undefined };
  const bytes = bytesField({ where: 'statement', values: { rekey: given } }, 'rekey', 1, rekeyBytesMax);
  return { attached: [...attached, 'rekey'], rekey: parseRekey(bytes) };
}

function readContribution(body: unknown, bytes: Uint8Array, hash: Hash) {
  if (bytes.length > announcementBytesMax)
    throw new ProtocolError(`contribution: expected at most ${announcementBytesMax} bytes`, {
      code: 'bad-message',
    });
  const given = ['claim', 'testimony'].filter(
    (key) => (body as Readonly<Record<string, unknown>> | null)?.[key] !== undefined,
  );
  const fields = readFields(body, 'contribution', [...contributionKeys, ...given]);
  const norm = realField(fields, 'norm');
  if (norm <= 0) throw new ProtocolError('contribution.norm: expected > 0', { code: 'bad-message', norm });
  const claim = claimField(fields);
  const testimony = testimonyField(fields);
  const contribution: Contribution = {
    cid: cidOfDigest(hash(bytes), 'dag-cbor'),
    author: peerField(fields, 'author'),
    base: cidField(fields, 'base'),
    baseHeight: integerField(fields, 'baseHeight', 0, 2 ** 31),
    sequence: integerField(fields, 'sequence', 1),
    blob: cidField(fields, 'blob'),
    blobBytes: integerField(fields, 'blobBytes', 1),
    norm,
    tokens: integerField(fields, 'tokens', 1),
    steps: integerField(fields, 'steps', 1, 2 ** 31),
    loss: realField(fields, 'loss'),
    ...(claim !== undefined && { claim }),
    ...(testimony && { testimony }),
  };
  return { run: bytesField(fields, 'run', 32), contribution, signer: contribution.author };
}

function readPresence(body: unknown) {
  const keys = 'run peer life count epoch view head final block holds opening'.split(' ');
  const hasOffer = (body as { readonly offers?: unknown } | null)?.offers !== undefined;
  const alwaysOn = (body as { readonly alwaysOn?: unknown } | null)?.alwaysOn === true;
  if (hasOffer) keys.push('offers');
  if (alwaysOn) keys.push('alwaysOn');
  const fields = readFields(body, 'presence', keys);
  const holds = bytesField(fields, 'holds', 0, holdsMax * prefixBytes);
  if (holds.length % prefixBytes !== 0)
    throw new ProtocolError(`presence.holds: expected a multiple of ${prefixBytes} bytes`, {
      code: 'bad-message',
    });
  const presence: Presence = {
    peer: peerField(fields, 'peer'),
    life: integerField(fields, 'life'),
    count: integerField(fields, 'count'),
    epoch: integerField(fields, 'epoch'),
    view: integerField(fields, 'view'),
    head: integerField(fields, 'head', 0, 2 ** 31),
    final: integerField(fields, 'final', 0, 2 ** 31),
    block: cidField(fields, 'block'),
    holds: Array.from({ length: holds.length / prefixBytes }, (_, index) =>
      toHex(holds.subarray(index * prefixBytes, (index + 1) * prefixBytes)),
    ),
    opening: fields.values.opening === null ? null : cidField(fields, 'opening'),
    ...(hasOffer && { offers: wordField(fields, 'offers', ['training', 'votes']) }),
    ...(alwaysOn && { alwaysOn }),
  };
  return { run: bytesField(fields, 'run', 32), presence, signer: presence.peer };
}

function readProposal(envelope: Fields, hash: Hash) {
  const fields = readFields(envelope.values.body, 'proposal', proposalKeys);
  const headerBytes = bytesField(envelope, 'header', 1, headerBytesMax);
  const header = decodeHeader(headerBytes);
  const block = cidField(fields, 'block');
  if (block !== cidOfDigest(hash(headerBytes), 'dag-cbor'))
    throw new ProtocolError('proposal.header: expected the block that is signed', { code: 'bad-message' });
  const digests = bytesListField(envelope, 'contributions', 256);
  if (digests.some((digest) => digest.length !== 32))
    throw new ProtocolError('proposal.contributions: expected digests of 32 bytes', { code: 'bad-message' });
  const contributions = digests.map((digest) => cidOfDigest(digest, 'dag-cbor'));
  if (!equals(digestOfNames(contributions, hash), bytesField(fields, 'names', 32)))
    throw new ProtocolError('proposal.contributions: expected those that are signed', {
      code: 'bad-message',
    });
  const view = integerField(fields, 'view');
  const proposal: Proposal = {
    epoch: integerField(fields, 'epoch'),
    opened: cidField(fields, 'opened'),
    view,
    after: integerField(fields, 'after', -1, view - 1),
    header,
    headerBytes,
    block,
    contributions,
    proposer: peerField(fields, 'proposer'),
  };
  return { run: bytesField(fields, 'run', 32), proposal, signer: proposal.proposer };
}
