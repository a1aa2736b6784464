/** Refuses what a policy forbids, with the line that does. */
import { type Cid, hasGivenWeights, type RunConfig } from '@murmuration/base';
import { allNodes, readModel } from '@murmuration/graph';
import { licenceOf } from '@murmuration/models';
import { guaranteeInWords, isAtLeast } from '@murmuration/privacy';
import { summedDataOf } from '@murmuration/secure';
import { PeerError } from '../errors.ts';
import { hoursBegin } from '../limits/hours.ts';
import type { LimitsChange } from '../limits/peer-limits.ts';
import { type PeerConfig, trainsWith } from '../peer-config.ts';
import { type Policy, readPolicy } from './policy.ts';
import { limitsOfPolicy, type PolicyKey, type Way } from './policy-keys.ts';

function forbidden({ path, values, lineOf }: Policy, key: PolicyKey, problem: string): PeerError {
  const { line, text } = lineOf(key);
  const ask = values.approver === undefined ? '' : ` To change the policy, ask: ${values.approver}`;
  return new PeerError(`Forbidden by policy: ${problem}. See ${path}:${line} (${text}).${ask}`, {
    code: 'forbidden',
    path,
    line,
    key,
  });
}

/**
 * Throws `PeerError` `forbidden` if the data directory's policy does not allow this egress channel, and `bad-policy`
 * for an invalid policy.
 */
export function checkWay(directory: string, way: Way): void {
  const policy = readPolicy(directory);
  const { ways } = policy?.values ?? {};
  if (policy && ways && !ways.includes(way)) throw forbidden(policy, 'ways', `"${way}" is not allowed`);
}

/** Of a model that has had steps on the peer's data without noise. Throws `PeerError` `forbidden`. */
export function checkUnprotectedModel(directory: string): void {
  const policy = readPolicy(directory);
  if (!policy) return;
  const { privacy, ways } = policy.values;
  const problem = 'the personal model is trained on your data';
  if (privacy)
    throw forbidden(policy, 'privacy', `${problem} without differential privacy, so it may not leave`);
  if (ways && !ways.includes('train'))
    throw forbidden(policy, 'ways', `${problem}, and "train" is not allowed`);
}

function checkRunId(policy: Policy, runId: Cid): void {
  const { runs } = policy.values;
  if (runs && !runs.includes(runId)) throw forbidden(policy, 'runs', `run ${runId} is not approved`);
}

function checkFounders(policy: Policy, run: RunConfig): void {
  const { founders } = policy.values;
  const stranger = founders && run.founders.find((founder) => !founders.includes(founder));
  if (stranger) throw forbidden(policy, 'founders', `founder ${stranger} is not approved`);
}

/** Why a folder's policy does not allow a successor. Its `runs` never extend themselves. */
export function whyForbidden(directory: string, runId: Cid, successor: RunConfig): string | undefined {
  try {
    const policy = readPolicy(directory);
    if (policy) checkRunId(policy, runId);
    if (policy) checkFounders(policy, successor);
    return undefined;
  } catch (error) {
    if (error instanceof PeerError) return error.message;
    throw error;
  }
}

/** What is known before a peer says a word to others. Throws `PeerError` `forbidden`. */
export function checkPeer(
  policy: Policy,
  {
    runId,
    config,
  }: { readonly runId: Cid; readonly config: Pick<PeerConfig, 'data' | 'role' | 'privacy' | 'sites'> },
): void {
  const { privacy, ways } = policy.values;
  checkRunId(policy, runId);
  if (!trainsWith(config)) return;
  if (ways && !ways.includes('train')) throw forbidden(policy, 'ways', '"train" is not allowed');
  if (ways && config.sites && !ways.includes('sums'))
    throw forbidden(policy, 'ways', '"sums", the masked gradients and statistics of --sites, is not allowed');
  if (!privacy || (config.privacy && isAtLeast(config.privacy, privacy))) return;
  const promise = config.privacy ? `only ${guaranteeInWords(config.privacy)}` : 'no privacy guarantee';
  throw forbidden(policy, 'privacy', `this peer would train with ${promise} (--privacy)`);
}

/** Of a site of secure aggregation, whose data are loaded. Throws `PeerError` `forbidden`. */
export function checkSiteSize(policy: Policy, size: number): void {
  if (size < (policy.values.min_patients ?? 0))
    throw forbidden(
      policy,
      'min_patients',
      `this site has too few patients or samples for secure aggregation (${size})`,
    );
}

function checkCellCount(policy: Policy, run: RunConfig): void {
  const { min_cell_count: wanted = 0 } = policy.values;
  if (!summedDataOf(run) || (run.study?.cellMin ?? 0) >= wanted) return;
  const count = run.study ? `a minimum cell count of ${run.study.cellMin}` : 'no minimum cell count';
  const remedy =
    run.data.kind === 'table'
      ? `min_cell_count = ${wanted} in its --plan, or in the founder's policy`
      : '--privacy';
  throw forbidden(
    policy,
    'min_cell_count',
    `this run's exact sums have ${count}. Ask its founder for a new run with ${remedy}`,
  );
}

/** What the run's settings and model say. Throws `PeerError` `forbidden`. */
export function checkRun(policy: Policy, run: RunConfig, graph: Uint8Array): void {
  const { operators, licences } = policy.values;
  checkFounders(policy, run);
  checkCellCount(policy, run);
  if (!operators && !licences) return;
  const model = readModel(graph);
  const operator = operators && allNodes(model).find(({ operator: name }) => !operators.includes(name));
  if (operator)
    throw forbidden(policy, 'operators', `the run's model uses the operator ${operator.operator}`);
  // What begins with random numbers is nobody's work.
  if (!licences || !hasGivenWeights(run)) return;
  const licence = licenceOf(model)?.toLowerCase();
  if (licence === undefined || !licences.includes(licence))
    throw forbidden(
      policy,
      'licences',
      `the run's model has ${licence ? `the license ${licence}` : 'no known license'}`,
    );
}

/** Whether one span of hours lies in another, by quarters of an hour. */
const isWithin = (inner: { from: number; to: number }, outer: { from: number; to: number }): boolean =>
  Array.from({ length: 96 }, (_, quarter) => new Date(2001, 0, 1, 0, 15 * quarter)).every(
    (time) => hoursBegin(inner, time) !== undefined || hoursBegin(outer, time) === undefined,
  );

/** Throws `PeerError` `forbidden` for limits that are looser than the policy's. */
export function checkLimits(policy: Policy, { hours, upBytesPerSecond }: LimitsChange): void {
  const allowed = limitsOfPolicy(policy.values);
  if (allowed.hours && (hours === null || (hours && !isWithin(hours, allowed.hours))))
    throw forbidden(policy, 'hours', 'these training hours are outside the allowed hours');
  const up = allowed.upBytesPerSecond;
  if (up !== undefined && (upBytesPerSecond === null || (upBytesPerSecond ?? 0) > up))
    throw forbidden(policy, 'megabytes_a_day', `the upload rate would exceed ${Math.floor(up / 1_000)} kB/s`);
}

/** Checks a peer's settings against the data directory's policy. Throws `PeerError` `forbidden`, `bad-policy`. */
export function checkPeerIn(directory: string, peer: Parameters<typeof checkPeer>[1]): void {
  const policy = readPolicy(directory);
  if (policy) checkPeer(policy, peer);
}

/** Throws `PeerError` `forbidden` if a change of limits violates the policy, and `bad-policy` for an invalid policy. */
export function checkLimitsIn(directory: string, change: LimitsChange): void {
  const policy = readPolicy(directory);
  if (policy) checkLimits(policy, change);
}

/** Checks a new run against the data directory's policy. Throws `PeerError` `forbidden`, `bad-policy`. */
export function checkRunIn(directory: string, run: RunConfig, graph: Uint8Array): void {
  const policy = readPolicy(directory);
  if (policy) checkRun(policy, run, graph);
}
