import { allWays, limitsOfPolicy, type PolicyKey, type PolicyValues } from '@murmuration/peer';
import { guaranteeInWords } from '@murmuration/privacy';
import { formatBytes, formatMoment } from '@murmuration/system/command';
import type { PolicyReport } from './policy.ts';

type Words = { readonly [Key in PolicyKey]: (value: NonNullable<PolicyValues[Key]>) => string };

const listed = (items: readonly string[]): string => (items.length === 0 ? 'none yet' : items.join(', '));

const words: Words = {
  approver: (name) => `new runs are approved by: ${name}`,
  runs: (runs) => `only approved runs: ${listed(runs)}`,
  founders: (founders) => `only runs created by: ${listed(founders)}`,
  licences: (licences) => `only models with one of these licenses: ${listed(licences)}`,
  operators: (operators) => `only models with these operators: ${listed(operators)}`,
  privacy: (guarantee) => `requires differential privacy of at least ${guaranteeInWords(guarantee)}`,
  hours: ([from, to]) => `trains from ${from} to ${to} o'clock only`,
  min_patients: (count) => `uses secure aggregation only with at least ${count} patients or samples`,
  min_cell_count: (count) => `joins exact sums only with a minimum cell count of ${count} or more`,
  megabytes_a_day: (megabytes) =>
    `sends at most ${formatBytes(1e6 * megabytes)} a day: ${formatBytes(limitsOfPolicy({ megabytes_a_day: megabytes }).upBytesPerSecond ?? 0)}/s`,
  ways: (allowed) =>
    `allowed: ${listed(allowed)}; forbidden: ${allWays.filter((way) => !allowed.includes(way)).join(', ') || 'nothing'}`,
};

/** One rule, as people say it. */
const ruleInWords = <Key extends PolicyKey>(key: Key, values: PolicyValues): string =>
  words[key](values[key] as NonNullable<PolicyValues[Key]>);

/** Its rules alone, in the order of the file; none where there is no policy. */
export const rulesInWords = ({ policy }: PolicyReport): readonly string[] =>
  policy ? policy.rules.map(({ key }) => ruleInWords(key, policy.values)) : [];

/** What holds for a peer, one rule a line. */
export function policyInWords({ path, policy }: PolicyReport): readonly string[] {
  if (!policy)
    return [
      `There is no policy at ${path}: nothing is restricted.`,
      'Run `murmur policy --example` to print a template.',
    ];
  const { rules, values, changedMs, isWritable, refusal } = policy;
  return [
    `${path}, changed ${formatMoment(changedMs)}`,
    ...rules.map(({ key, line }) => `line ${String(line).padEnd(3)} ${ruleInWords(key, values)}`),
    ...(isWritable
      ? ['The current user can edit this file. To enforce the policy, make another user its owner.']
      : []),
    ...(refusal === undefined ? [] : [`This peer would refuse to start: ${refusal}`]),
  ];
}
