import { totalmem } from 'node:os';
import { clock, isLate } from '@murmuration/page/limit-display';
import type { PeerLimits, Rest, UnenforcedLimit } from '@murmuration/peer';
import type { LimitCost, LimitsReport } from '@murmuration/run';
import { formatBytes, formatDuration, formatShare } from '@murmuration/system/command';

/** `20:00`, by this machine's clock. */
const clockTime = (timeMs: number): string => {
  const time = new Date(timeMs);
  return clock(time.getHours() + time.getMinutes() / 60);
};

const reasons: Readonly<Record<Rest['reason'], string>> = {
  paused: 'on request, until `murmur resume`',
  hours: 'outside the training hours',
  battery: 'the machine is on battery power (`murmur limits --on-battery` allows training on battery)',
  'in-use': 'other programs are using the machine',
  disk: 'the disk is nearly full',
  'file-held': 'waiting for a file that another program has locked, or that is not downloaded from the cloud',
  memory: 'not enough memory for a training step',
  data: 'the data files have changed and cannot be used (the log has the cause); fix them, and training resumes',
  'no-job': 'no job is attached',
  'site-absent':
    'waiting for a site whose data the model would otherwise forget. If that site is gone for good, a founder runs `murmur exclude`, or for a founder `murmur amend --without`',
  'deltas-expire':
    "this guest's deltas keep expiring, because the run is full or this peer is too slow for its rounds (ask a founder for an invitation, or for a run with pools)",
  restored:
    "the run's only member was restored or copied, and waits for other peers to send any later rounds. If you train alone, or they are gone for good, stop it and start it with --fork",
  recites:
    'the model has begun to recite your text, which --no-memorize forbids (see `murmur status`). To contribute again, add more text, or allow it with `murmur start --memorize`',
  'budget-spent':
    'the privacy budget is spent (see `murmur status`; data about other people gets its own budget with --privacy-new-cohort)',
};

const shortReasons: Readonly<Record<Rest['reason'], string>> = {
  paused: 'on request',
  hours: 'outside training hours',
  battery: 'on battery',
  'in-use': 'machine in use',
  disk: 'disk nearly full',
  'file-held': 'file locked',
  memory: 'not enough memory',
  data: 'data unusable',
  'no-job': 'no job',
  'site-absent': 'a site is absent',
  'deltas-expire': 'deltas keep expiring',
  restored: 'restored, waiting for peers',
  recites: 'the model recites',
  'budget-spent': 'privacy budget spent',
};

/** The same as `restReason` where there is room for some words only. */
export const restInBrief = ({ reason, until }: Rest): string =>
  `paused${until === undefined ? '' : ` until ${clockTime(until)}`}: ${shortReasons[reason]}`;

/** Why a peer trains nothing at the moment. */
export function restReason({ reason, until, needs, path, peers }: Rest): string {
  const next = reason === 'hours' ? ', which begin' : '; next try';
  const begin = until === undefined ? '' : `${next} at ${clockTime(until)}`;
  const size = needs === undefined ? '' : `: about ${formatBytes(needs)} needed in total`;
  return `${reasons[reason]}${begin}${size}${path === undefined ? '' : `: ${path}`}${peers ? `. Absent: ${peers.join(', ')}` : ''}`;
}

/** That, and what the peer does all the same. */
export const restInWords = (rest: Rest): string =>
  `training is paused (${rest.reason === 'restored' ? 'and so is voting' : 'this peer keeps voting and serving'}): ${restReason(rest)}`;

const unenforcedWords: Readonly<
  Record<UnenforcedLimit['limit'], readonly [problem: string, remedy: string]>
> = {
  battery: ['Training does not pause on battery', 'Run `murmur pause` before you unplug the machine'],
  idle: ['--when-idle has no effect', 'Use --hours or `murmur pause` instead'],
  memory: ['--memory is kept only by an estimate', 'Set it lower, to leave a margin'],
};

export function unenforcedInWords({ limit, cause }: UnenforcedLimit): string {
  const [problem, remedy] = unenforcedWords[limit];
  return `${problem}: ${cause}. ${remedy}.`;
}

/** One line for each limit that holds. */
function held(limits: PeerLimits, unenforced: readonly UnenforcedLimit[]): string[] {
  const works = (name: UnenforcedLimit['limit']): boolean => unenforced.every(({ limit }) => limit !== name);
  const { memoryBytesMax, diskBytesMax, upBytesPerSecond, downBytesPerSecond, hours } = limits;
  const lines = [
    ['memory', memoryBytesMax && formatBytes(memoryBytesMax)],
    ['disk', diskBytesMax && formatBytes(diskBytesMax)],
    ['up', upBytesPerSecond && `${formatBytes(upBytesPerSecond)}/s`],
    ['down', downBytesPerSecond && `${formatBytes(downBytesPerSecond)}/s`],
    ['hours', hours && `${clock(hours.from)} to ${clock(hours.to)}`],
    ['when idle', limits.whenIdle && works('idle') ? 'trains only while the machine is idle' : undefined],
    ['on battery', limits.onBattery || !works('battery') ? 'trains' : 'pauses training'],
  ] as const;
  return lines.flatMap(([name, value]) => (value ? [`${name.padEnd(12)}${value}`] : []));
}

/** A limit that is none, most likely a unit mistyped. */
export function excessInWords(
  { memoryBytesMax }: { readonly memoryBytesMax?: number | null | undefined },
  machineBytes: number = totalmem(),
): string | undefined {
  if (!memoryBytesMax || memoryBytesMax <= machineBytes) return undefined;
  return `This machine has ${formatBytes(machineBytes)} of memory: a limit of ${formatBytes(memoryBytesMax)} has no effect.`;
}

const ofRound = (roundSeconds: number | undefined): string =>
  roundSeconds === undefined ? '' : `; a round takes ${formatDuration(1_000 * roundSeconds)}`;

function memoryInWords(steps: Extract<LimitCost, { limit: 'memory' }>['steps']): string {
  if (!steps)
    return 'A training step that needs more memory is split into micro-batches, which takes longer.';
  if (steps.parts > 1)
    return `A whole batch does not fit in memory: each step is split into ${steps.parts} micro-batches, which takes longer.`;
  return steps.checkpointActivations
    ? 'The activations of a step do not fit in memory: activation checkpointing is on, which takes about 10 % longer.'
    : 'A training step fits in memory.';
}

/** What a limit costs, in one sentence. */
function costInWords(cost: LimitCost): string {
  switch (cost.limit) {
    case 'hours':
      return `The training hours cover ${formatShare(cost.sharePerDay)} of the day, so this peer contributes less to the run.`;
    case 'rest':
      return `After ${cost.rounds} rounds without a contribution${cost.seconds === undefined ? '' : ` (${formatDuration(1_000 * cost.seconds)})`}, a member loses its vote until it earns it again.`;
    case 'alone':
      return 'The run has no other member, so it makes no progress while training is paused.';
    case 'up': {
      const takes = `Uploading a delta takes ${formatDuration(1_000 * cost.seconds)} for each peer that requests it${ofRound(cost.roundSeconds)}`;
      return isLate(cost)
        ? `${takes}: this peer's contributions arrive late and are less useful.`
        : `${takes}.`;
    }
    case 'down': {
      const takes = `Downloading the deltas of a round takes ${formatDuration(1_000 * cost.seconds)}${ofRound(cost.roundSeconds)}`;
      return isLate(cost)
        ? `${takes}: this peer falls behind, and other peers wait for its vote.`
        : `${takes}.`;
    }
    case 'memory':
      return memoryInWords(cost.steps);
    case 'disk':
      if (cost.rounds === undefined)
        return 'Old deltas are deleted sooner; peers that were offline for longer download a snapshot.';
      return cost.rounds >= cost.runRounds
        ? 'The deltas of all rounds are kept.'
        : `The deltas of ${cost.rounds} rounds are kept; peers that were offline for longer download a snapshot.`;
  }
}

/** What holds, what it costs, and what the peer does at the moment. */
export function limitsInWords({
  limits,
  paused,
  isRunning,
  rests,
  costs,
  unenforced = [],
}: LimitsReport): string[] {
  const pausedNow = paused ? [restInWords({ reason: 'paused' })] : [];
  const now = rests && !paused && rests.reason !== 'paused' ? [restInWords(rests)] : pausedNow;
  const later = isRunning ? [] : ['The peer is not running. The limits apply from its next start.'];
  const excess = excessInWords(limits);
  return [
    ...held(limits, unenforced),
    ...unenforced.map(unenforcedInWords),
    ...(excess ? [excess] : []),
    ...costs.map(costInWords),
    ...now,
    ...later,
  ];
}

/** What `murmur pause` and `murmur resume` have done. */
export function pauseInWords({ paused, isRunning, costs }: LimitsReport, isSite = false): string[] {
  if (paused && isSite)
    return ['Training is paused at all sites until `murmur resume`: every step needs this one.'];
  if (paused)
    return [
      isRunning
        ? 'Training is paused until `murmur resume`. A member keeps voting and serving.'
        : 'The peer is not running. When it starts, training stays paused until `murmur resume`.',
      ...costs.filter(({ limit }) => limit === 'rest' || limit === 'alone').map(costInWords),
    ];
  return [
    isRunning
      ? 'Training resumes, within the limits of this peer.'
      : 'This peer will train when it is started.',
  ];
}
