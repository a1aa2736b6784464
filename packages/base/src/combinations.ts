/** What happens when two features meet. `train`, `init`, `join` and `amend` decide by this table, and the manual prints it. */

export const featureNames = [
  'privacy',
  'secure',
  'pools',
  'parts',
  'amend',
  'trainer',
  'study',
  'rendezvous',
] as const;
export type Feature = (typeof featureNames)[number];

export type Combination =
  | { readonly verdict: 'works' }
  /** The earlier feature turns the later one off. */
  | { readonly verdict: 'off'; readonly reason: string }
  | { readonly verdict: 'refused'; readonly reason: string };

/** Each feature with all later ones, so that a missing pair does not compile. */
type Pairs<Names> = Names extends readonly [infer First extends string, ...infer Later extends string[]]
  ? Record<First, Record<Later[number], Combination>> & Pairs<Later>
  : unknown;

const works: Combination = { verdict: 'works' };
const off = (reason: string): Combination => ({ verdict: 'off', reason });
const refused = (reason: string): Combination => ({ verdict: 'refused', reason });

const combinations: Record<Feature, Partial<Record<Feature, Combination>>> = {
  privacy: {
    secure: works,
    pools: works,
    parts: works,
    amend: works,
    trainer: works,
    study: off("a question would depend on other people's documents"),
    rendezvous: off("the nodes of the DHT would see the peer's IP address"),
  },
  secure: {
    pools: refused('secure aggregation needs a fixed list of sites'),
    parts: refused('secure aggregation does not support models with parts'),
    amend: refused("the difference of repeated sums could reveal a site's data"),
    trainer: refused('an external trainer takes its own optimizer steps, so its gradients cannot be masked'),
    study: works,
    rendezvous: off("the nodes of the DHT would see the sites' IP addresses"),
  },
  pools: { parts: works, amend: works, trainer: works, study: works, rendezvous: works },
  parts: {
    amend: refused(
      "keepers know a part by its run's id, and nobody keeps the earlier rounds of a local part",
    ),
    trainer: works,
    study: works,
    rendezvous: works,
  },
  amend: { trainer: works, study: works, rendezvous: works },
  trainer: { study: works, rendezvous: works },
  study: { rendezvous: works },
  rendezvous: {},
} satisfies Pairs<typeof featureNames>;

export type FeaturePair = Combination & { readonly features: readonly [Feature, Feature] };

export const featurePairs: readonly FeaturePair[] = featureNames.flatMap((first) =>
  Object.entries(combinations[first]).map(([second, pair]) => ({
    ...pair,
    features: [first, second as Feature] as const,
  })),
);
