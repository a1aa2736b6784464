/**
 * What happens when two features meet. `train`, `init`, `join` and `amend` decide by this table, and the manual prints it.
 * So does `parseRunConfig`: a new refusal between two of `choicesOfRun` would make stored runs invalid.
 */
import type { RunConfig } from './run-schema.ts';

export const featureNames = [
  'privacy',
  'pools',
  'secure',
  'parts',
  'amend',
  'trainer',
  'study',
  'rendezvous',
] as const;
export type Feature = (typeof featureNames)[number];

/** The features, and the options that do not suit all of them, as messages name them. */
export const choiceNames = {
  privacy: '--privacy',
  secure: '--sites',
  pools: '--pool',
  parts: 'a model with parts',
  amend: 'an amendment',
  trainer: '--trainer',
  study: 'study material',
  rendezvous: 'rendezvous',
  askPrivacy: '--ask-privacy',
  optionalPrivacy: '--ask-privacy optional',
  earlyStopping: 'early stopping, except for a fine-tuned language model or a head from class sums',
  patience: '--patience',
  minPeers: '--min-peers',
  earnedAfter: '--earned-after',
  scores: '--scores',
  strangers: '--strangers or --quorum byzantine',
  robust: 'robust aggregation',
  plan: '--plan',
  speech: 'speech',
} as const;
type Choice = keyof typeof choiceNames;

/** Those with a truthy value are in use. */
export type Choices = Partial<Record<Choice, unknown>>;

interface Combination {
  /** `off`: the first of the pair turns the second off. */
  readonly verdict: 'works' | 'off' | 'refused';
  readonly reason?: string;
  readonly remedy?: string | undefined;
}

type Row = Partial<Record<Choice, Combination>>;

/** Each feature with all later ones, so that a missing pair does not compile. */
type Pairs<Names> = Names extends readonly [infer First extends string, ...infer Later extends string[]]
  ? Record<First, Record<Later[number], Combination> & Row> & Pairs<Later>
  : unknown;

const works: Combination = { verdict: 'works' };
const off = (reason: string): Combination => ({ verdict: 'off', reason });
const refused = (reason: string, remedy?: string): Combination => ({ verdict: 'refused', reason, remedy });

const endByHand = 'Add --no-patience, and end the run with `murmur extend`.';

const exactSums = refused('an analysis plan needs exact sums, which would void the guarantee');

const notByClip = refused(
  "clips share training windows, and a step's time shows their lengths, so no guarantee would hold for a clip or a speaker",
  'Train without it, on recordings whose speakers agree.',
);

const combinations: Pairs<typeof featureNames> & Partial<Record<Choice, Row>> = {
  privacy: {
    secure: works,
    pools: works,
    parts: works,
    amend: works,
    trainer: works,
    study: off('a sample must depend on its own privacy unit alone'),
    rendezvous: off("the nodes of the DHT would see the peer's IP address"),
    patience: refused('the end of the run would leak your validation loss', endByHand),
    earlyStopping: refused(
      'validation losses would leak your data, so --privacy needs a run of fixed length',
      'Ask the founder for a run created with `murmur train --rounds N`.',
    ),
  },
  pools: {
    secure: refused('secure aggregation needs a fixed list of sites'),
    parts: works,
    amend: works,
    trainer: works,
    study: works,
    rendezvous: works,
    askPrivacy: refused(
      "the ledger cannot show volunteers' guarantees",
      'Omit one of the two. Each peer can still use --privacy.',
    ),
    minPeers: refused('a public run counts only its members'),
    patience: refused("your validation loss does not show whether volunteers' data still help", endByHand),
    earnedAfter: refused('volunteers become members only by invitation'),
  },
  secure: {
    parts: refused('secure aggregation does not support parts'),
    amend: refused(
      "it uses secure aggregation, and the difference of repeated sums could reveal a site's data",
    ),
    trainer: refused(
      'it takes its own optimizer steps, so its gradients cannot be masked',
      'Omit --trainer.',
    ),
    study: works,
    rendezvous: off("the nodes of the DHT would see the sites' IP addresses"),
    optionalPrivacy: refused(
      'either all sites train with differential privacy, or none',
      'Name a guarantee, as in --ask-privacy epsilon=8, or omit that option.',
    ),
    scores: refused("scores publish measurements on one site's data", 'Omit --scores.'),
    strangers: refused('a site can falsify a sum unnoticed, so it does not suit untrusted peers'),
    patience: refused(
      "--patience would publish when this site's validation loss stops improving",
      'Omit it: without --rounds, the run stops early by a masked vote.',
    ),
    robust: off('a masked sum hides the individual gradients that a robust rule compares'),
  },
  parts: {
    amend: refused("keepers know a part by its run's id, and nobody keeps a local part's earlier rounds"),
    trainer: works,
    study: works,
    rendezvous: works,
  },
  amend: { trainer: works, study: works, rendezvous: works },
  trainer: { study: works, rendezvous: works },
  study: { rendezvous: works },
  rendezvous: {},
  speech: {
    privacy: notByClip,
    askPrivacy: notByClip,
    secure: refused(
      'it has not been tried with windows of audio, whose time would show their lengths',
      'Omit --sites.',
    ),
  },
  plan: { privacy: exactSums, askPrivacy: exactSums },
  minPeers: {
    strangers: refused(
      'such a run counts only its members',
      'Name the peers that must be there with --founder, or omit --min-peers.',
    ),
  },
};

type Pair<Name> = Combination & { readonly features: readonly [Name, Name] };
export type FeaturePair = Pair<Feature>;

export const choicePairs: readonly Pair<Choice>[] = Object.entries(combinations).flatMap(([first, row]) =>
  Object.entries(row).map(([second, pair]) => ({ ...pair, features: [first, second] as [Choice, Choice] })),
);

export const featurePairs = choicePairs.filter((pair): pair is FeaturePair =>
  pair.features.every((name) => featureNames.includes(name as Feature)),
);

/** The first refused pair among those in use. */
export function conflictIn(used: Choices): (Pair<Choice> & { readonly message: string }) | undefined {
  const pair = choicePairs.find(
    ({ verdict, features: [a, b] }) => verdict === 'refused' && used[a] && used[b],
  );
  if (!pair) return undefined;
  const { features, reason, remedy = 'Omit one of the two.' } = pair;
  const names = features.map((name) => choiceNames[name]).join(' with ');
  return { ...pair, message: `Cannot use ${names}: ${reason}. ${remedy}` };
}

export const whyOff = (choice: Choice, used: Choices): string | undefined =>
  choicePairs.find(({ verdict, features: [a, b] }) => verdict === 'off' && used[a] && b === choice)?.reason;

export const choicesOfRun = (run: RunConfig): Choices => ({
  secure: run.sites,
  pools: run.pools,
  parts: run.partOf ?? run.delta.localFrom,
  askPrivacy: run.privacy,
  optionalPrivacy: run.privacy?.asked === null,
  scores: run.scores,
  strangers: !run.trusted,
  speech: run.data.kind === 'speech',
});
