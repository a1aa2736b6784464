import { computeSettings, dataSettings, describeIssues, problemOfNickname } from '@murmuration/base';
import { guaranteeInWords, PrivacyError, parseGuarantee } from '@murmuration/privacy';
import { overridesIn, overridesSchema } from '@murmuration/recipe';
import type { Store } from '@murmuration/store';
import { jobFolderOf } from '@murmuration/trainer';
import * as z from 'zod';
import { defaults, evaluationSetsMax } from './defaults.ts';
import { PeerError } from './errors.ts';
import { getJson, putJson } from './json-settings.ts';

/** The store's setting with what was chosen the last time, as JSON. */
export const configSetting = 'peer-config';

const nicknameSchema = z.string().superRefine((nickname, context) => {
  const problem = problemOfNickname(nickname);
  if (problem) context.addIssue(problem);
});

const ownOverridesSchema = overridesSchema.superRefine((set, context) => {
  for (const key of Object.keys(overridesIn(set, 'run')))
    context.addIssue({
      code: 'unrecognized_keys',
      keys: [key],
      message: `all peers share ${key}. Omit it, or pass it to \`murmur train\` for a new run.`,
    });
});

const guaranteeSchema = z
  .strictObject({ epsilon: z.number(), delta: z.number(), unit: z.string() })
  .superRefine((guarantee, context) => {
    try {
      parseGuarantee(guaranteeInWords(guarantee));
    } catch (error) {
      if (!(error instanceof PrivacyError)) throw error;
      context.addIssue(error.message);
    }
  });

const peerConfigSchema = z.strictObject({
  /** Folder of this peer's store: key, ledger, blobs, snapshots. */
  directory: z.string().min(1),
  /** What the other peers show beside this peer's id; absent or `null`: nothing. */
  nickname: nicknameSchema.nullish(),
  /** Text files or folders to train on; none only for an observer. */
  data: z.array(z.string().min(1)).default([]),
  ...dataSettings,
  /** Additional evaluation sets that this peer does not train on: paths, as in `data`. */
  evaluate: z.array(z.string().min(1)).max(evaluationSetsMax).default([]),
  /** A `guest` becomes a member once its invitation is certified; founders are members regardless. */
  role: z.enum(['guest', 'observer']).default('guest'),
  /** This machine stays online, and holds votes. Absent: only an observing founder, in a run without `minPeers`. */
  alwaysOn: z.boolean().optional(),
  /** Places for volunteers that this member hosts, in a run with pools. */
  pool: z.int().min(0).max(1_024).optional(),
  /** None: the peer dials others, and nobody can dial it. */
  listen: z.array(z.string().min(1)).default([...defaults.listen]),
  /** Public addresses to advertise, where they differ from the listen addresses. */
  announce: z.array(z.string().min(1)).max(16).default([]),
  /** PEM files for `/tls/ws` addresses in `listen`. Without `key`, it is in `cert` or beside it. */
  tls: z.strictObject({ cert: z.string().min(1), key: z.string().min(1).optional() }).optional(),
  bootstrap: z.array(z.string().min(1)).max(64).default([]),
  /** File of the peers that may connect, one id a line; `null`: anybody may. */
  allow: z.string().min(1).nullable().default(null),
  mdns: z.boolean().default(true),
  /** Whether to request port forwarding from the router; follows `mdns` by default. */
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
   * The external trainer's command as an argument list: `torch` and its options, or another program. With
   * `attach:FOLDER`, batch jobs attach through that shared folder. `null`: the built-in engine trains.
   */
  trainer: z.array(z.string()).min(1).nullable().default(null),
  /** The trainer's launcher as an argument list; it replaces `python3`, or precedes a custom program. */
  launch: z.array(z.string()).min(1).nullable().default(null),
  /** Overrides of the training recipe, such as `{ 'tags.share': 0 }`. They add to the saved ones; `'default'` removes one. */
  set: ownOverridesSchema.optional(),
  /** The peer adds the noise that this guarantee needs, and stops training when the budget is spent. `null`: no noise. */
  privacy: guaranteeSchema.nullable().default(null),
  /** With `privacy`: about how many units the data have; others can learn it. Absent: they are counted once, with noise. */
  privacyUnits: z.int().min(1).optional(),
  /** The peer ids of all sites of secure aggregation, as this peer's owner has checked them. */
  sites: z.array(z.string().min(1)).optional(),
  /** With `sites`: the TOML file of the analysis plan that the owner approves. It is saved with its `text`, and not read again. */
  plan: z
    .union(
      [z.string().min(1), z.strictObject({ path: z.string(), text: z.string() })],
      'expected the path of a TOML file',
    )
    .optional(),
  /** For a founder: ends the run after this many rounds without a lower validation loss; `null`: never. */
  patience: z.int().min(1).nullable().default(null),
  /** The size in bytes above which old blobs are deleted. */
  blobBytesMax: z.int().min(1).default(defaults.blobBytesMax),
  /** Keeps every received blob regardless of `blobBytesMax`, so that the run can be recomputed. */
  archive: z.boolean().default(false),
  /** `full` keeps every ledger entry and metric, and any number of blobs. Absent: as the directory has it. */
  retention: z.enum(['full', 'bounded']).optional(),
});

/** A peer's validated local settings: data, storage, networking and resource use. */
export type PeerConfig = z.infer<typeof peerConfigSchema>;
/** The options of `murmur start`. A peer validates and saves them. */
export type PeerConfigInput = z.input<typeof peerConfigSchema>;

/** Returns the options saved at the peer's last start. */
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

type TrainingChoice = Pick<PeerConfig, 'data' | 'role'> & Pick<PeerConfigInput, 'trainer'>;

export const takesJobs = ({ trainer, role }: TrainingChoice): boolean =>
  jobFolderOf(trainer) !== undefined && role !== 'observer';

/** Whether a peer with these settings trains; as a member it votes all the same. */
export const trainsWith = (config: TrainingChoice): boolean =>
  (config.data.length > 0 && config.role !== 'observer') || takesJobs(config);

/** What is `undefined` is not given, and counts on as it was. */
export const given = <Settings extends object>(settings: Settings): Settings =>
  Object.fromEntries(Object.entries(settings).filter(([, value]) => value !== undefined)) as Settings;
