import { describeIssues, problemOfNickname } from '@murmuration/base';
import { deviceWishes } from '@murmuration/engine';
import { guaranteeInWords, PrivacyError, parseGuarantee } from '@murmuration/privacy';
import type { Store } from '@murmuration/store';
import { z } from 'zod';
import { defaults, evaluationSetsMax } from './defaults.ts';
import { PeerError } from './errors.ts';
import { getJson } from './json-settings.ts';

/** The store's setting with what was chosen the last time, as JSON. */
export const configSetting = 'peer-config';

/** What is wrong with a guarantee, by the words that people type. */
function problemOf(guarantee: Parameters<typeof guaranteeInWords>[0]): string | undefined {
  try {
    parseGuarantee(guaranteeInWords(guarantee));
    return undefined;
  } catch (error) {
    if (error instanceof PrivacyError) return error.message;
    throw error;
  }
}

const guaranteeSchema = z
  .strictObject({ epsilon: z.number(), delta: z.number(), unit: z.string() })
  .superRefine((guarantee, context) => {
    const problem = problemOf(guarantee);
    if (problem) context.addIssue(problem);
  });

const nicknameSchema = z.string().superRefine((nickname, context) => {
  const problem = problemOfNickname(nickname);
  if (problem) context.addIssue(problem);
});

const peerConfigSchema = z.strictObject({
  /** Folder of this peer's store: key, ledger, blobs, snapshots. */
  directory: z.string().min(1),
  /** What the other peers show beside this peer's id; absent or `null`: nothing. */
  nickname: nicknameSchema.nullish(),
  /** Text files or folders to train on; none only for an observer. */
  data: z.array(z.string().min(1)).default([]),
  /** The column or field with the text, in tables and JSON; `null`: found by its name and content. */
  field: z.string().min(1).nullable().default(null),
  /** Whose replies are learned from chat exports; absent or `null`: the owner of each, or whoever wrote most. */
  speaker: z.string().min(1).nullish(),
  /** What the common model is measured on besides, and this peer does not train on: paths as `data` has them. */
  evaluate: z.array(z.string().min(1)).max(evaluationSetsMax).default([]),
  /** `guest` becomes a member once its invitation is certified; founders are members whatever they say here. */
  role: z.enum(['guest', 'observer']).default('guest'),
  /** None: the peer dials others, and nobody can dial it. */
  listen: z.array(z.string().min(1)).default([...defaults.listen]),
  /** Where others reach this peer though it does not listen there. */
  announce: z.array(z.string().min(1)).max(16).default([]),
  bootstrap: z.array(z.string().min(1)).max(64).default([]),
  /** File of the peers that may connect, one id a line; `null`: anybody may. */
  allow: z.string().min(1).nullable().default(null),
  mdns: z.boolean().default(true),
  /** Whether to ask a home's router to forward our port; absent: if `mdns` lets the peer speak to the local network. */
  mapPort: z.boolean().optional(),
  /** `auto`: a server of the DHT unless nobody on the internet could reach it. */
  dht: z.enum(['auto', 'server', 'client']).default('auto'),
  threads: z.int().min(1).max(256).default(defaults.threads),
  /** Where inner steps run; `auto` is the best device that starts. */
  device: z.enum(deviceWishes).default(defaults.device),
  /**
   * A program beside the peer that makes its inner steps, in words: `torch` and options of the trainer that comes along, or
   * any other. `null`: the peer makes them.
   */
  trainer: z.array(z.string()).min(1).nullable().default(null),
  /** What starts it, in words: in the place of `python3`, or before a program of one's own. */
  launch: z.array(z.string()).min(1).nullable().default(null),
  /**
   * What this peer promises to the people in its data: it trains with as much noise as that takes, and nothing more once it
   * is used up. `null`: it promises nothing, and trains without noise.
   */
  privacy: guaranteeSchema.nullable().default(null),
  /** With `privacy`: about how many units the data have; others can learn it. Absent: they are counted once, with noise. */
  privacyUnits: z.int().min(1).optional(),
  /** Activations are computed again in the backward pass instead of being kept. */
  checkpointActivations: z.boolean().default(false),
  niceness: z.int().min(0).max(19).default(defaults.niceness),
  /**
   * Share of the rows of tables, JSON lines and arrays that may be left out because nothing can be learned from them.
   */
  badRowsMax: z.number().min(0).max(1).default(defaults.badRowsMax),
  /**
   * Of a founder: lets the run end once so many rounds have brought no lower loss on held-out data; `null`: never.
   */
  patience: z.int().min(1).nullable().default(null),
  /** Old blobs go beyond this many bytes. */
  blobBytesMax: z.int().min(1).default(defaults.blobBytesMax),
  /** Every blob that comes stays, whatever `blobBytesMax` says: the ledger can be replayed from here. */
  archive: z.boolean().default(false),
});

/** What is one peer's own business: where its data and its store are, how it is reached, how much it may use. */
export type PeerConfig = z.infer<typeof peerConfigSchema>;
export type PeerConfigInput = z.input<typeof peerConfigSchema>;

/** What was chosen for a folder's peer the last time. */
export function savedConfig(store: Pick<Store, 'getSetting'>): Partial<PeerConfigInput> {
  return getJson(store, configSetting) ?? {};
}

/** Validates a peer's settings and fills in defaults; throws `PeerError` `bad-settings` that names each bad key. */
export function parsePeerConfig(value: unknown): PeerConfig {
  const result = peerConfigSchema.safeParse(value);
  if (result.success) return result.data;
  throw new PeerError(`Invalid peer settings: ${describeIssues(result.error, value)}`, {
    code: 'bad-settings',
    issues: result.error.issues,
  });
}

/** Whether a peer with these settings trains; as a member it votes all the same. */
export const trainsWith = ({ data, role }: Pick<PeerConfig, 'data' | 'role'>): boolean =>
  data.length > 0 && role !== 'observer';
