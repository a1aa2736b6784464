import type { PeerStatus } from '@murmuration/peer';
import { noteMs, type RunGlance, statusNow } from '@murmuration/run/read-run';
import { formatDuration } from '@murmuration/system/command';
import { defaultStore } from '../default-store.ts';
import { absenceParts, lacksQuorum } from '../words/absence-in-words.ts';
import { restInBrief } from '../words/limits-in-words.ts';
import { isQueued, poolParts } from '../words/pool-in-words.ts';
import { lacksMembers } from '../words/status-rows.ts';

/** A command that helps, and what it does. */
export type Step = readonly [words: readonly string[], purpose: string];

function headlineOf({ isRunning, round, saved, problem }: RunGlance, nowMs: number): string {
  if (problem !== undefined) return problem;
  if (!saved) return isRunning ? 'peer starting' : 'run created; peer not started yet';
  const { run, phase, rounds, rests, trusted, secure } = saved.status;
  const end = phase === 'ended' ? 'the run is over,' : trusted?.converged && 'converged';
  const progress = end
    ? `${end} after round ${round}`
    : `round ${round}${trusted?.earlyStopping ? '' : ` of ${rounds}`}`;
  const where = secure?.training === false ? `the study is ${end ? 'complete' : 'not summed yet'}` : progress;
  const passedMs = nowMs - saved.timeMs;
  if (!isRunning) return `${run}, ${where}; peer stopped ${formatDuration(passedMs)} ago`;
  const isSilent = passedMs > noteMs;
  if (!isSilent && isQueued(saved.status)) return `${run}; ${poolParts(saved.status).join(', ')}`;
  const rest = !isSilent && phase !== 'ended' && rests ? `, training ${restInBrief(rests)}` : '';
  const [absence] = absenceParts(saved.status);
  return `${run}, ${where}; peer running${isSilent ? ', no status reported yet' : `${rest}${absence ? `, ${absence}` : ''}`}`;
}

/** What keeps a running peer from its work, or costs it something. */
function problemOf(status: PeerStatus): string | undefined {
  if (status.phase === 'conflict')
    return 'the ledger has forked into two histories: ask the founders which one to follow';
  if (status.phase === 'diverged') return 'this peer diverged from the certified state and is reloading it';
  if (status.volunteer?.state === 'no-host')
    return status.volunteer.evicted ? poolParts(status).join('; ') : 'no reachable host takes this volunteer';
  if (status.volunteer || lacksQuorum(status)) return undefined;
  if (lacksMembers(status))
    return `only ${status.membersConnected} of ${status.members} members are connected; certifying a round needs more than half of them`;
  if (status.connected === 0 && status.members !== 1) return 'no peers are connected';
  if (status.surroundings?.reachable === false)
    return 'this peer is not reachable (NAT or firewall?) and takes part through reachable peers';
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
  const hasModel = isOver && saved?.status.secure?.training !== false;
  const steps: Step[] = [
    ...(problem ? [[['doctor', ...at], 'diagnose the problem'] as const] : []),
    ...(status?.rests?.reason === 'paused' ? [[['resume', ...at], 'resume training'] as const] : []),
    ...(isRunning || isOver ? [] : [[['start', ...at], 'start the peer'] as const]),
    ...(isOver && !hasModel ? [[['eval', '--all-sites', ...at], 'show the results'] as const] : []),
    ...(hasModel ? [[['best', ...at], 'show the best round'] as const] : []),
    ...(round > 0 ? [[['chat', ...at], 'chat with the latest model'] as const] : []),
    ...(hasModel ? [[['export', 'our-model', ...at], 'export the model'] as const] : []),
    [['link', ...at], 'print the link for joining'],
    [['status', ...at], 'show the full status'],
  ];
  return { headline: headlineOf(run, nowMs), problem, steps };
}
