import { totalmem } from 'node:os';
import type { PeerLimits, Rest } from '@murmuration/peer';
import type { LimitCost, LimitsReport } from '@murmuration/run';
import { formatBytes, formatDuration, formatShare } from './format.ts';

const clock = (hour: number): string => {
  const minutes = Math.round(60 * hour);
  return [Math.floor(minutes / 60), minutes % 60].map((part) => String(part).padStart(2, '0')).join(':');
};

/** `20:00`, by this machine's clock. */
const clockTime = (timeMs: number): string => {
  const time = new Date(timeMs);
  return clock(time.getHours() + time.getMinutes() / 60);
};

const reasons: Readonly<Record<Rest['reason'], string>> = {
  paused: 'it is paused, until `murmur resume`',
  hours: 'these are not its hours',
  battery: 'the machine runs on its battery (`murmur limits --on-battery` lets it train all the same)',
  'in-use': 'other programs use the machine',
  disk: 'the disk is nearly full',
  memory: 'a step needs more memory than it may take',
  'budget-spent':
    'all that it may give away of its data is given away (its privacy budget is spent, see `murmur status`; data of other people get their own with --privacy-new-cohort)',
};

const shortReasons: Readonly<Record<Rest['reason'], string>> = {
  paused: 'paused',
  hours: 'not its hours',
  battery: 'on battery',
  'in-use': 'machine in use',
  disk: 'disk nearly full',
  memory: 'too little memory',
  'budget-spent': 'privacy budget spent',
};

/** The same as `restReason` where there is room for some words only. */
export const restInBrief = ({ reason, until }: Rest): string =>
  `rests${until === undefined ? '' : ` until ${clockTime(until)}`}: ${shortReasons[reason]}`;

/** Why a peer trains nothing at the moment. */
export function restReason({ reason, until, needs }: Rest): string {
  const begin = until === undefined ? '' : `, which begin at ${clockTime(until)}`;
  const size = needs === undefined ? '' : `: it would need about ${formatBytes(needs)} in all`;
  return `${reasons[reason]}${begin}${size}`;
}

/** That, and what the peer does all the same. */
export const restInWords = (rest: Rest): string =>
  `this peer rests, and goes on to vote and to serve: ${restReason(rest)}`;

/** One line for each limit that holds. */
function held(limits: PeerLimits): string[] {
  const { memoryBytesMax, diskBytesMax, upBytesPerSecond, downBytesPerSecond, hours } = limits;
  const lines: [string, string | undefined][] = [
    ['memory', memoryBytesMax && formatBytes(memoryBytesMax)],
    ['disk', diskBytesMax && formatBytes(diskBytesMax)],
    ['up', upBytesPerSecond && `${formatBytes(upBytesPerSecond)}/s`],
    ['down', downBytesPerSecond && `${formatBytes(downBytesPerSecond)}/s`],
    ['hours', hours && `${clock(hours.from)} to ${clock(hours.to)}`],
    [
      'when idle',
      limits.whenIdle ? 'trains only while other programs have next to nothing to do' : undefined,
    ],
    ['on battery', limits.onBattery ? 'trains' : 'rests'],
  ].map(([name, value]) => [name as string, value || undefined]);
  return lines.flatMap(([name, value]) => (value === undefined ? [] : [`${name.padEnd(12)}${value}`]));
}

/** A limit that is none, most likely a unit mistyped. */
export function excessInWords(
  { memoryBytesMax }: { readonly memoryBytesMax?: number | null | undefined },
  machineBytes: number = totalmem(),
): string | undefined {
  if (!memoryBytesMax || memoryBytesMax <= machineBytes) return undefined;
  return `This machine has ${formatBytes(machineBytes)} of memory: a limit of ${formatBytes(memoryBytesMax)} changes nothing.`;
}

const ofRound = (roundSeconds: number | undefined): string =>
  roundSeconds === undefined ? '' : `; a round takes ${formatDuration(1_000 * roundSeconds)}`;

function memoryInWords(steps: Extract<LimitCost, { limit: 'memory' }>['steps']): string {
  if (!steps)
    return 'Where a training step needs more memory, it is made in smaller parts, which takes longer.';
  if (steps.parts > 1)
    return `There is too little memory for a step in one go: it is made in ${steps.parts} parts, which takes longer.`;
  return steps.checkpointActivations
    ? 'There is too little memory for all that a step computes: some is computed twice, which takes a tenth longer.'
    : 'A training step fits into the memory.';
}

/** What a limit costs, in one sentence. */
function costInWords(cost: LimitCost): string {
  switch (cost.limit) {
    case 'hours':
      return `Hours leave ${formatShare(cost.sharePerDay)} of the day to train in, and the run learns less from this peer.`;
    case 'rest':
      return `After ${cost.rounds} rounds without its work${cost.seconds === undefined ? '' : ` (${formatDuration(1_000 * cost.seconds)})`} a member votes no more, until it has earned that anew.`;
    case 'alone':
      return 'While this peer rests, the run stands still, since it has no other member.';
    case 'up': {
      const takes = `A delta takes ${formatDuration(1_000 * cost.seconds)} up the line, for each peer that asks for it${ofRound(cost.roundSeconds)}`;
      const isLate = cost.roundSeconds !== undefined && cost.seconds > cost.roundSeconds / 2;
      return isLate ? `${takes}: its work comes late, and says less.` : `${takes}.`;
    }
    case 'down': {
      const takes = `The deltas of a round take ${formatDuration(1_000 * cost.seconds)} to come${ofRound(cost.roundSeconds)}`;
      const isLate = cost.roundSeconds !== undefined && cost.seconds > cost.roundSeconds;
      return isLate ? `${takes}: this peer falls behind, and others wait for its vote.` : `${takes}.`;
    }
    case 'memory':
      return memoryInWords(cost.steps);
    case 'disk':
      if (cost.rounds === undefined)
        return 'Old deltas go earlier, so that peers which were away longer download a whole state.';
      return cost.rounds >= cost.runRounds
        ? 'The deltas of all rounds stay.'
        : `The deltas of ${cost.rounds} rounds stay; who was away longer downloads a whole state.`;
    default:
      return cost satisfies never;
  }
}

/** What holds, what it costs, and what the peer does at the moment. */
export function limitsInWords({ limits, paused, isRunning, rests, costs }: LimitsReport): string[] {
  const pausedNow = paused ? [restInWords({ reason: 'paused' })] : [];
  const now = rests && !paused && rests.reason !== 'paused' ? [restInWords(rests)] : pausedNow;
  const later = isRunning ? [] : ['No peer runs in this folder: the limits hold from its next start on.'];
  const excess = excessInWords(limits);
  return [...held(limits), ...(excess ? [excess] : []), ...costs.map(costInWords), ...now, ...later];
}

/** What `murmur pause` and `murmur resume` have done. */
export function pauseInWords({ paused, isRunning, costs }: LimitsReport): string[] {
  if (paused)
    return [
      isRunning
        ? 'This peer trains nothing from now on. It goes on to vote and to serve; `murmur resume` ends that.'
        : 'No peer runs in this folder. It will train nothing when it is started, until `murmur resume`.',
      ...costs.filter(({ limit }) => limit === 'rest' || limit === 'alone').map(costInWords),
    ];
  return [
    isRunning ? 'This peer trains again, within its limits.' : 'This peer will train when it is started.',
  ];
}
