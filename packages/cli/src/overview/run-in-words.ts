import { second } from '@murmuration/base';
import type { PeerStatus } from '@murmuration/peer';
import { formatDuration } from '../words/format.ts';
import { restInBrief } from '../words/limits-in-words.ts';
import { lacksMembers } from '../words/status-rows.ts';
import { defaultStore } from './find-runs.ts';
import type { RunGlance } from './read-run.ts';

/** A running peer notes every five seconds how it is; what is older is from before its start. */
const noteMs = 20 * second;

/** A command that helps, and what it does. */
export type Step = readonly [words: readonly string[], purpose: string];

function headlineOf({ isRunning, round, saved, problem }: RunGlance, nowMs: number): string {
  if (problem !== undefined) return problem;
  if (!saved) return isRunning ? 'its peer starts' : 'founded; its peer has not been started yet';
  const { run, phase, rounds, rests, trusted } = saved.status;
  const end = phase === 'ended' ? 'the run is over,' : trusted?.converged && 'converged';
  const where = end
    ? `${end} after round ${round}`
    : `round ${round}${trusted?.earlyStopping ? '' : ` of ${rounds}`}`;
  const passedMs = nowMs - saved.timeMs;
  if (!isRunning) return `${run}, ${where}; its peer stopped ${formatDuration(passedMs)} ago`;
  const isSilent = passedMs > noteMs;
  const rest = !isSilent && phase !== 'ended' && rests ? `, and ${restInBrief(rests)}` : '';
  return `${run}, ${where}; its peer runs${isSilent ? ', and has not said yet how it is' : rest}`;
}

/** The newest status of a running peer. */
export const statusNow = ({ isRunning, saved }: RunGlance, nowMs: number): PeerStatus | undefined =>
  isRunning && saved && nowMs - saved.timeMs <= noteMs ? saved.status : undefined;

/** What keeps a running peer from its work, or costs it something. */
function problemOf(status: PeerStatus): string | undefined {
  if (status.phase === 'conflict')
    return "there are two histories of this run: ask the founders which one is the run's";
  if (status.phase === 'diverged')
    return 'this peer computed another state than the others, and takes it anew';
  if (lacksMembers(status))
    return `only ${status.membersConnected} of ${status.members} members are connected, and no round is certified without more than half of them`;
  if (status.connected === 0 && status.members !== 1) return 'nobody is connected';
  if (status.surroundings?.reachable === false)
    return 'others cannot reach this peer; it takes part through those that can be reached';
  return undefined;
}

export interface RunWords {
  readonly headline: string;
  readonly problem: string | undefined;
  readonly steps: readonly Step[];
}

/** Where a run stands, what is wrong, and what comes next. */
export function runInWords(run: RunGlance, nowMs: number): RunWords {
  const { store, isRunning, round, saved } = run;
  const at = store === defaultStore ? [] : ['--store', store];
  const status = statusNow(run, nowMs);
  const problem = status && problemOf(status);
  if (run.problem !== undefined) return { headline: run.problem, problem, steps: [] };
  const isOver = saved?.status.phase === 'ended' || saved?.status.trusted?.converged;
  const steps: Step[] = [
    ...(problem ? [[['doctor', ...at], 'what is wrong, and what helps'] as const] : []),
    ...(status?.rests?.reason === 'paused' ? [[['resume', ...at], 'let its peer train again'] as const] : []),
    ...(isRunning || isOver ? [] : [[['start', ...at], 'let its peer go on'] as const]),
    ...(isOver ? [[['best', ...at], 'which round was best'] as const] : []),
    ...(round > 0 ? [[['chat', ...at], 'talk to the newest model'] as const] : []),
    ...(isOver ? [[['export', 'our-model', ...at], 'the model for other programs'] as const] : []),
    [['link', ...at], 'the link by which others join'],
    [['status', ...at], 'all that is known of it'],
  ];
  return { headline: headlineOf(run, nowMs), problem, steps };
}
