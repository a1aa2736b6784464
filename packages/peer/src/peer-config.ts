import { computeSettings, dataSettings, describeIssues, problemOfNickname } from '@murmuration/base';
import type { Store } from '@murmuration/store';
import * as z from 'zod';
import { defaults, evaluationSetsMax } from './defaults.ts';
import { PeerError } from './errors.ts';
import { getJson, putJson } from './json-settings.ts';
import { privacySettings } from './privacy/privacy-settings.ts';

/** The store's setting with what was chosen the last time, as JSON. */
export const configSetting = 'peer-config';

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
  ...dataSettings,
  /** What the common model is measured on besides, and this peer does not train on: paths as `data` has them. */
  evaluate: z.array(z.string().min(1)).max(evaluationSetsMax).default([]),
  /** `guest` becomes a member once its invitation is certified; founders are members whatever they say here. */
  role: z.enum(['guest', 'observer']).default('guest'),
  /** This machine stays online, and holds votes. Absent: only an observing founder, in a run without `minPeers`. */
  alwaysOn: z.boolean().optional(),
  /** Places for volunteers that this member hosts, in a run with pools. */
  pool: z.int().min(0).max(1_024).optional(),
  /** None: the peer dials others, and nobody can dial it. */
  listen: z.array(z.string().min(1)).default([...defaults.listen]),
  /** Where others reach this peer though it does not listen there. */
  announce: z.array(z.string().min(1)).max(16).default([]),
  /** PEM files for `/tls/ws` addresses in `listen`. Without `key`, it is in `cert` or beside it. */
  tls: z.strictObject({ cert: z.string().min(1), key: z.string().min(1).optional() }).optional(),
  bootstrap: z.array(z.string().min(1)).max(64).default([]),
  /** File of the peers that may connect, one id a line; `null`: anybody may. */
  allow: z.string().min(1).nullable().default(null),
  mdns: z.boolean().default(true),
  /** Whether to ask a home's router to forward our port; absent: if `mdns` lets the peer speak to the local network. */
  mapPort: z.boolean().optional(),
  /** Whether to find peers in HyperDHT and punch holes; absent: as the link says, unless this peer is restricted. */
  rendezvous: z.boolean().optional(),
  /** `HOST:PORT` of bootstrap nodes, in place of the link's or the public ones. */
  rendezvousNodes: z.array(z.string()).max(8).optional(),
  /** The public `HOST:PORT` at which this peer is such a node. */
  rendezvousServe: z.string().nullish(),
  /** `auto`: a server of the DHT unless nobody on the internet could reach it. */
  dht: z.enum(['auto', 'server', 'client']).default('auto'),
  ...computeSettings,
  threads: computeSettings.threads.default(defaults.threads),
  /**
   * A program beside the peer that makes its inner steps, in words: `torch` and options of the trainer that comes along, or
   * any other. `null`: the peer makes them.
   */
  trainer: z.array(z.string()).min(1).nullable().default(null),
  /** What starts it, in words: in the place of `python3`, or before a program of one's own. */
  launch: z.array(z.string()).min(1).nullable().default(null),
  ...privacySettings,
  /** The peer ids of all sites of secure aggregation, as this peer's owner has checked them. */
  sites: z.array(z.string().min(1)).optional(),
  /** With `sites`: the TOML file of the analysis plan that the owner approves. It is saved with its `text`, and not read again. */
  plan: z
    .union(
      [z.string().min(1), z.strictObject({ path: z.string(), text: z.string() })],
      'expected the path of a TOML file',
    )
    .optional(),
  /**
   * Of a founder: lets the run end once so many rounds have brought no lower loss on held-out data; `null`: never.
   */
  patience: z.int().min(1).nullable().default(null),
  /** Old blobs go beyond this many bytes. */
  blobBytesMax: z.int().min(1).default(defaults.blobBytesMax),
  /** Every blob that comes stays, whatever `blobBytesMax` says: the ledger can be replayed from here. */
  archive: z.boolean().default(false),
  /** `full` keeps every ledger entry and metric, and any number of blobs. Absent: as the directory has it. */
  retention: z.enum(['full', 'bounded']).optional(),
});

/** What is one peer's own business: where its data and its store are, how it is reached, how much it may use. */
export type PeerConfig = z.infer<typeof peerConfigSchema>;
/** The options of `murmur start`. A peer validates and saves them. */
export type PeerConfigInput = z.input<typeof peerConfigSchema>;

/** What was chosen for a folder's peer the last time. */
export function savedConfig(store: Pick<Store, 'getSetting'>): Partial<PeerConfigInput> {
  return getJson(store, configSetting) ?? {};
}

export function saveConfig(
  store: Pick<Store, 'getSetting' | 'putSetting'>,
  change: Partial<PeerConfigInput>,
): void {
  putJson(store, configSetting, { ...savedConfig(store), ...change });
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
