/** What a `policy.toml` can say. Each key is optional: what is not there is not restricted. */
import { DigestError, parseCid, publicKeyOf, studySchema } from '@murmuration/base';
import { PrivacyError, parseGuarantee } from '@murmuration/privacy';
import * as z from 'zod';
import type { PeerLimits } from '../limits/peer-limits.ts';

/**
 * Egress channels that a policy can allow: `train` is participation in a run, and `serve` is inference for other
 * machines. `Way` adds `sums`, for secure aggregation.
 */
export const ways = ['train', 'serve', 'export', 'backup'] as const;
/** With the masked gradients and statistics of a run with `sites`. */
export const allWays = [...ways, 'sums'] as const;
/** An egress channel that a policy can allow. */
export type Way = (typeof allWays)[number];

/** Text that a function reads without complaint, as what it gives. */
const readBy = <Value>(read: (text: string) => Value, what: string) =>
  z.string(what).transform((text, context) => {
    try {
      return read(text);
    } catch (error) {
      if (!(error instanceof DigestError) && !(error instanceof PrivacyError)) throw error;
      context.addIssue(error instanceof PrivacyError ? error.message : what);
      return z.NEVER;
    }
  });

const peerId = (text: string): string => {
  publicKeyOf(text);
  return text;
};

const hour = z.number('expected hours of the day, as in [20, 7]').min(0).max(24);

const listOf = <Item extends z.ZodType>(item: Item, what: string) => z.array(item, what).max(10_000);

export const policySchema = z.strictObject({
  approver: z.string('expected a name in quotes').min(1).max(200),
  runs: listOf(
    readBy(parseCid, 'expected a run id, as murmur status prints it'),
    'expected a list of run ids',
  ),
  founders: listOf(
    readBy(peerId, 'expected a peer id, as murmur id prints it'),
    'expected a list of peer ids',
  ),
  licences: listOf(z.string().min(1).toLowerCase(), 'expected a list such as ["apache-2.0", "mit"]'),
  operators: listOf(z.string().min(1), 'expected a list such as ["MatMul", "Add"]'),
  privacy: readBy(parseGuarantee, 'expected a guarantee such as "epsilon=8,delta=1e-6,unit=patient"'),
  hours: z
    .tuple([hour, hour], 'expected two hours, as in [20, 7]')
    .refine(([from, to]) => from % 24 !== to % 24, 'expected two different hours'),
  megabytes_a_day: z.number('expected a number').min(10),
  min_patients: z.int('expected a whole number from 1').min(1),
  min_cell_count: studySchema.shape.cellMin,
  ways: listOf(z.enum(allWays), `expected a list of ${allWays.join(', ')}`),
});

/** A key of `policy.toml`. */
export type PolicyKey = keyof z.infer<typeof policySchema>;
/** The parsed values of `policy.toml`; an absent key restricts nothing. */
export type PolicyValues = { readonly [Key in PolicyKey]?: z.infer<typeof policySchema>[Key] | undefined };

export const policyKeys: readonly PolicyKey[] = Object.keys(policySchema.shape) as PolicyKey[];

const daySeconds = 86_400;

/** Converts a policy to resource limits; the daily upload limit becomes a constant rate in bytes per second. */
export const limitsOfPolicy = ({ hours, megabytes_a_day: megabytes }: PolicyValues): PeerLimits => ({
  ...(hours && { hours: { from: hours[0], to: hours[1] } }),
  ...(megabytes !== undefined && { upBytesPerSecond: (1e6 * megabytes) / daySeconds }),
});

/** A commented `policy.toml` template with every key. */
export const examplePolicy = `# Policy for this peer. Save it as policy.toml in the data directory.
# Anyone who can write this file can approve runs. An omitted key restricts nothing.

# Who approves new runs. Policy errors include this name.
approver = "Data protection office"

# The approved runs, by id (murmur status, murmur link).
runs = [
  # "bafkreic7ozlagyugiaa755bbuzhyrbkx42mcnsjallyrj5452o64n55yle",  # approved on DATE by NAME
]

# Every founder of a run must be in this list (murmur id).
# founders = ["12D3KooWFUK21Wm3BU9jg1VF3tRCQzVpF8EWfiMccV8Ct9rGVgH3"]

# Allowed licenses of pretrained models. A model trained from scratch needs none.
licences = ["apache-2.0", "mit"]

# Allowed ONNX operators. No operator that murmur supports can access files or the network.
# operators = ["Add", "Gemm", "MatMul", "Mul", "Softmax"]

# The weakest differential privacy guarantee that this peer may train with (--privacy).
privacy = "epsilon=8,delta=1e-6,unit=document"

# Training hours in local time, and the daily upload limit, applied as a constant rate.
hours = [20, 7]
megabytes_a_day = 2_000

# With --sites: the fewest patients that this site must have, and the run's lowest minimum cell count (5 to 20).
# min_patients = 20
# min_cell_count = 10

# Allowed kinds of egress: train (start, join), serve (to other machines), export, backup, sums (--sites).
ways = ["train", "backup"]
`;
