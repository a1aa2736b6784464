/**
 * An edition is the common model: a trunk, and one certified state of each part. Its file has the trunk's settings and the
 * offers, so anybody can check it without tensors, a ledger or a network.
 */
import {
  type Cid,
  cidOf,
  DigestError,
  decodeCbor,
  decodeRunConfig,
  encodeCbor,
  encodeRunConfig,
  otherFormat,
  type RunConfig,
  RunConfigError,
  runIdOf,
} from '@murmuration/base';
import { partsMax, runBytesMax } from '../defaults.ts';
import { ProtocolError } from '../errors.ts';
import type { AuditComponents } from '../ledger/audit.ts';
import type { ProvenState } from '../ledger/share-proof.ts';
import { bytesField, bytesListField, integerField, readFields, wordField } from '../statements/fields.ts';
import { checkOffer, type Offer, type Trunk } from './offer.ts';

const kind = 'murmuration/edition';
const version = 1;
const itemsMax: number = partsMax + 16;

export interface CheckedEdition {
  readonly id: Cid;
  readonly trunk: Trunk;
  readonly offers: readonly (Offer & { readonly state: ProvenState })[];
}

/** Names all weights of the model, and nothing else: who offered them, and when, does not change it. */
export const editionIdOf = (trunk: Cid, parts: readonly (readonly [run: Cid, tensors: Cid])[]): Cid =>
  cidOf(encodeCbor({ trunk, parts: parts.toSorted(([a], [b]) => (a < b ? -1 : 1)) }), 'dag-cbor');

export const encodeEdition = (trunk: RunConfig, offers: readonly Uint8Array[]): Uint8Array =>
  encodeCbor({ kind, version, trunk: encodeRunConfig(trunk), offers });

/** Whether a file says that it is an edition. */
export function isEdition(bytes: Uint8Array): boolean {
  try {
    return (decodeCbor(bytes, itemsMax) as { readonly kind?: unknown } | null)?.kind === kind;
  } catch (error) {
    if (error instanceof DigestError) return false;
    throw error;
  }
}

function readEdition(bytes: Uint8Array, components: AuditComponents): CheckedEdition {
  const bad = (problem: string): never => {
    throw new ProtocolError(problem, { code: 'bad-offer' });
  };
  const value = decodeCbor(bytes, itemsMax) as { readonly version?: unknown } | null;
  if (typeof value?.version === 'number' && value.version !== version)
    bad(otherFormat('it', value.version, version));
  const fields = readFields(value, 'edition', ['kind', 'version', 'trunk', 'offers']);
  wordField(fields, 'kind', [kind]);
  integerField(fields, 'version', version, version);
  const run = decodeRunConfig(bytesField(fields, 'trunk', 1, runBytesMax));
  const trunk = { run, runId: runIdOf(run) };
  const offers = bytesListField(fields, 'offers', partsMax).map((each) => {
    const offer = checkOffer(each, trunk, components);
    return { ...offer, state: offer.state ?? bad(`the part ${offer.run.name} is withdrawn`) };
  });
  if (new Set(offers.map(({ runId }) => runId)).size < offers.length) bad('it has a part twice');
  const parts = offers.map(({ runId, state }) => [runId, state.tensors] as const);
  return { id: editionIdOf(trunk.runId, parts), trunk, offers };
}

/** Whoever asks compares the ids with the expected ones. Throws `ProtocolError` `bad-edition`. */
export function checkEdition(bytes: Uint8Array, components: AuditComponents): CheckedEdition {
  try {
    return readEdition(bytes, components);
  } catch (cause) {
    if (![ProtocolError, DigestError, RunConfigError].some((type) => cause instanceof type)) throw cause;
    throw new ProtocolError(
      `Invalid edition: ${(cause as Error).message.replace(/\.$/, '')}. Ask the sender for a new file.`,
      { code: 'bad-edition' },
      { cause },
    );
  }
}
