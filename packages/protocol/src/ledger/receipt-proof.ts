/**
 * Shows a third party what hosts say they have merged of one volunteer's work (R707). Anybody can sign a receipt, so each
 * host must be a member at the run's genesis, or come with a member's share proof.
 *
 * The file is dag-cbor `{ kind, members, receipts, run, version }`.
 */
import {
  type Cid,
  DigestError,
  decodeCbor,
  decodeRunConfig,
  encodeCbor,
  encodeRunConfig,
  originOf,
  type PeerId,
  type RunConfig,
  RunConfigError,
  runIdOf,
} from '@murmuration/base';
import { membersMax, runBytesMax } from '../defaults.ts';
import { ProtocolError } from '../errors.ts';
import { bytesField, bytesListField, integerField, readFields } from '../statements/fields.ts';
import { isReceiptAuthentic, parseReceipt, type Receipt } from '../statements/receipt.ts';
import type { AuditComponents } from './audit.ts';
import { genesisState } from './genesis-state.ts';
import { checkShareProof } from './share-proof.ts';

const kind = 'murmuration/receipts';
const version = 1;
const itemsMax = 2 * membersMax + 16;

export interface ProvenReceipts {
  readonly run: RunConfig;
  readonly runId: Cid;
  readonly peer: PeerId;
  /** The sum of the receipts. */
  readonly tokens: number;
  readonly receipts: readonly Pick<Receipt, 'host' | 'round' | 'deltas' | 'tokens'>[];
}

export const encodeReceiptProof = (
  run: RunConfig,
  receipts: readonly Uint8Array[],
  members: readonly Uint8Array[],
): Uint8Array => encodeCbor({ kind, version, run: encodeRunConfig(run), receipts, members });

const bad = (problem: string): ProtocolError => new ProtocolError(problem, { code: 'bad-proof' });

function readProof(value: unknown, components: AuditComponents): ProvenReceipts {
  const fields = readFields(value, 'proof', ['kind', 'version', 'run', 'receipts', 'members']);
  integerField(fields, 'version', version, version);
  const run = decodeRunConfig(bytesField(fields, 'run', 1, runBytesMax));
  const runId = runIdOf(run);
  const shares = bytesListField(fields, 'members', membersMax)
    .map((proof) => checkShareProof(proof, components))
    .filter((share) => share.runId === runId && share.standing === 'member');
  const members = new Set([...genesisState(run).members, ...shares].map(({ peer }) => peer));
  const receipts = bytesListField(fields, 'receipts', membersMax).map(parseReceipt);
  const peer = receipts[0]?.volunteer;
  if (!peer) throw bad('there are none');
  if (new Set(receipts.map(({ host }) => host)).size < receipts.length) throw bad('a host counts twice');
  for (const receipt of receipts) {
    const { host, volunteer } = receipt;
    if (volunteer !== peer || receipt.run !== originOf({ run, runId }))
      throw bad('one is for another volunteer or run');
    if (host === peer) throw bad('the volunteer has signed one itself');
    if (!members.has(host)) throw bad(`nothing shows that ${host} was a member`);
    if (!isReceiptAuthentic(receipt, components.verify)) throw bad(`the signature of ${host} does not match`);
  }
  return {
    run,
    runId,
    peer,
    tokens: receipts.reduce((sum, { tokens }) => sum + tokens, 0),
    receipts: receipts.map(({ host, round, deltas, tokens }) => ({ host, round, deltas, tokens })),
  };
}

/** Nothing for a file of another kind. The caller compares `runId` with the run's. Throws `ProtocolError` `bad-proof`. */
export function checkReceiptProof(
  bytes: Uint8Array,
  components: AuditComponents,
): ProvenReceipts | undefined {
  let value: { readonly kind?: unknown } | null = null;
  try {
    value = decodeCbor(bytes, itemsMax) as { readonly kind?: unknown } | null;
    return value?.kind === kind ? readProof(value, components) : undefined;
  } catch (cause) {
    if (!(cause instanceof DigestError || cause instanceof RunConfigError || cause instanceof ProtocolError))
      throw cause;
    if (!value) return undefined;
    throw new ProtocolError(
      `Invalid receipts: ${cause.message}. Ask the sender for a new proof.`,
      { code: 'bad-proof' },
      { cause },
    );
  }
}
