/**
 * A founder of a part offers one of its certified states to the common model, or withdraws the part. An offer contains
 * all that its reader needs: the part's settings, and a share proof, which leads from them to a certified header and so to
 * the name of θ. Of the offers of one part, the one with the highest number counts.
 */
import {
  type Cid,
  DigestError,
  decodeCbor,
  decodeRunConfig,
  encodeCbor,
  encodeRunConfig,
  type PeerId,
  type RunConfig,
  RunConfigError,
  runIdOf,
  tokenizerFileOf,
} from '@murmuration/base';
import { equals } from 'uint8arrays/equals';
import { offerBytesMax, runBytesMax } from '../defaults.ts';
import { ProtocolError } from '../errors.ts';
import type { AuditComponents } from '../ledger/audit.ts';
import { checkStateProof, type ProvenState } from '../ledger/share-proof.ts';
import { bytesField, integerField, peerField, readFields } from '../statements/fields.ts';
import { signedBytes } from '../statements/signing.ts';

/** What a founder signs. */
export interface OfferTerms {
  readonly run: RunConfig;
  readonly founder: PeerId;
  /** The time of signing, ms since 1970. */
  readonly number: number;
  /** A share proof of the offered state; `null` withdraws the part. */
  readonly proof: Uint8Array | null;
  /** The founder's validation loss, in millionths of a bit per byte; nobody can check it. */
  readonly loss: number | null;
}

/** An offer that was checked. */
export interface Offer extends Omit<OfferTerms, 'proof'> {
  readonly runId: Cid;
  /** Absent: the part is withdrawn. */
  readonly state: ProvenState | undefined;
}

/** The settings that say what all parts of a model have in common. Nobody trains in their run. */
export interface Trunk {
  readonly run: RunConfig;
  readonly runId: Cid;
}

export function signOffer(
  { run, ...terms }: OfferTerms,
  sign: (message: Uint8Array) => Uint8Array,
): Uint8Array {
  const body = { ...terms, run: encodeRunConfig(run) };
  return encodeCbor({ ...body, signature: sign(signedBytes('offer', body)) });
}

const modelBytesOf = ({ model, initial, data }: RunConfig): Uint8Array =>
  encodeCbor([model, initial.parameters, data.kind, tokenizerFileOf(data) ?? null]);

/** Whether a run names the trunk, and has its graph, frozen weights and tokenizer. */
export const isPartOf = (run: RunConfig, trunk: Trunk): boolean =>
  run.partOf === trunk.runId && equals(modelBytesOf(run), modelBytesOf(trunk.run));

const bad = (problem: string): never => {
  throw new ProtocolError(problem, { code: 'bad-offer' });
};

const keys = ['run', 'founder', 'number', 'proof', 'loss', 'signature'];

function readOffer(bytes: Uint8Array, trunk: Trunk, components: AuditComponents): Offer {
  if (bytes.length > offerBytesMax) bad(`it has ${bytes.length} bytes, and the limit is ${offerBytesMax}`);
  const fields = readFields(decodeCbor(bytes, 4 * keys.length), 'offer', keys);
  const body = {
    run: bytesField(fields, 'run', 1, runBytesMax),
    founder: peerField(fields, 'founder'),
    number: integerField(fields, 'number', 1),
    proof: fields.values.proof === null ? null : bytesField(fields, 'proof', 1, offerBytesMax),
    loss: fields.values.loss === null ? null : integerField(fields, 'loss'),
  };
  const { founder, number, proof, loss } = body;
  const run = decodeRunConfig(body.run);
  const runId = runIdOf(run);
  if (!isPartOf(run, trunk)) bad('it is for another trunk');
  if (!run.founders.includes(founder)) bad(`${founder} is not a founder of the part ${run.name}`);
  const signature = bytesField(fields, 'signature', 64);
  if (!components.verify(founder, signedBytes('offer', body), signature))
    bad(`the signature for the part ${run.name} is wrong`);
  const state = proof ? checkStateProof(proof, components) : undefined;
  if (state && state.runId !== runId) bad(`the proof for the part ${run.name} is of another run`);
  return { run, runId, founder, number, loss, state };
}

/** Checks an offer without any tensor. Throws `ProtocolError` `bad-offer`. */
export function checkOffer(bytes: Uint8Array, trunk: Trunk, components: AuditComponents): Offer {
  try {
    return readOffer(bytes, trunk, components);
  } catch (cause) {
    if (![ProtocolError, DigestError, RunConfigError].some((type) => cause instanceof type)) throw cause;
    throw new ProtocolError(`Invalid offer: ${(cause as Error).message}`, { code: 'bad-offer' }, { cause });
  }
}
