import { minute, rulesOutPrivacy } from '@murmuration/base';
import type { MetricsReport } from '@murmuration/peer';
import {
  checkpointLink,
  formatRunWord,
  type PeerStatus,
  parseRunLink,
  partOperations,
  pictureOf,
  RunError,
  type RunStatus,
  type Stall,
  settingsOf,
  stallOf,
} from '@murmuration/run';
import {
  counted,
  exitCodes,
  formatBytes,
  formatCount,
  formatDuration,
  formatShare,
  lossInWords,
} from '@murmuration/system/command';
import type { Command } from 'commander';
import { sayWrapped } from '../terminal/wrap-line.ts';
import { absenceParts } from '../words/absence-in-words.ts';
import { advise } from '../words/advice.ts';
import { planInWords } from '../words/amendment-in-words.ts';
import { reachableInWords } from '../words/dial-in-words.ts';
import { copiesInWords, editionRows } from '../words/edition-in-words.ts';
import { evaluationRows } from '../words/evaluations-in-words.ts';
import { restReason, unenforcedInWords } from '../words/limits-in-words.ts';
import { metricsLine } from '../words/metrics-in-words.ts';
import { ownOutcomeRows } from '../words/own-outcome-in-words.ts';
import { shortName, withNickname } from '../words/peer-names.ts';
import { isQueued, mergedParts, poolParts } from '../words/pool-in-words.ts';
import { privacyInWords } from '../words/privacy-in-words.ts';
import { probeParts, probeWarnings } from '../words/probe-in-words.ts';
import { rulesInWords } from '../words/rules-in-words.ts';
import { missingIn, stallInWords } from '../words/stall-in-words.ts';
import { roleInWords, secureParts } from '../words/status-rows.ts';
import { printable } from '../words/text-width.ts';
import { warningsInWords } from '../words/warnings-in-words.ts';
import { type StoreOptions, withJson, withStore } from './options.ts';

const blobsInWords = ({ bytes, bytesMax }: NonNullable<PeerStatus['blobs']>): string =>
  bytesMax === null
    ? `${formatBytes(bytes)}, all kept (--archive)`
    : `${formatBytes(bytes)}, old ones are pruned above ${formatBytes(bytesMax)}`;

const retentionInWords = (kept: NonNullable<PeerStatus['retention']>): string =>
  kept.kind === 'full'
    ? 'full: keeps every ledger entry and metric'
    : `bounded: keeps ${counted(kept.blobs, 'blob')}, all metrics of ${counted(kept.metricRounds, 'round')}, and ` +
      `${formatBytes(kept.ledgerBytes)} of the ledger (at least ${counted(kept.ledgerRounds, 'round')})`;

/** Who the members are in number, who of them votes, and whether we do. */
function membershipLines(status: PeerStatus, isRunning: boolean): string[][] {
  const { members, membersConnected, voters, votes, role, epoch } = status;
  if (status.secure?.training === false) return [];
  if (status.trusted)
    return [['peers', `${status.trusted.contributors} in the last round; ${voters} voting`]];
  const connected = isRunning && !status.volunteer ? `, ${membersConnected} connected` : '';
  const committee = voters < members ? `, ${voters} voting` : '';
  const own =
    role === 'member' && voters < members ? (votes ? ', including this peer' : ', not this peer') : '';
  return [
    ['membership', `epoch ${epoch}`],
    ['members', `${members}${connected}${committee}${own}`],
  ];
}

/** Where the engine's time went since it began to train. */
function timeInWords(time: NonNullable<PeerStatus['time']>): string {
  const { wallSeconds, trainingSeconds, callsSeconds, evaluationSeconds } = time;
  const share = (seconds: number): string => formatShare(seconds / wallSeconds);
  const waits = wallSeconds - trainingSeconds - callsSeconds - evaluationSeconds;
  const evaluates = evaluationSeconds > 0 ? `, evaluation ${share(evaluationSeconds)}` : '';
  return `training ${share(trainingSeconds)} of the time, deltas and checkpoints ${share(callsSeconds)}${evaluates}, waiting ${share(waits)}`;
}

/** Older releases did not note it. */
function reachLine({ surroundings }: Partial<PeerStatus>): string[] {
  if (surroundings?.rendezvous && !surroundings.reachable)
    return ['reach', 'by rendezvous and hole punching'];
  if (surroundings?.reachable === undefined)
    return ['reach', 'unknown: no peer outside this network has tried to connect yet'];
  const reached = surroundings.tried.find(({ outcome }) => outcome === 'connected');
  return [
    'reach',
    surroundings.reachable
      ? reachableInWords(reached?.address)
      : 'not reachable by other peers (run murmur doctor)',
  ];
}

const heldOutInWords = (
  { round, loss, best }: NonNullable<PeerStatus['heldOut']>,
  unit: PeerStatus['unit'],
): string =>
  `${lossInWords(loss, unit)} after round ${round}${best.round === round ? ', the best so far' : `; the best was ${lossInWords(best.loss, unit)} after round ${best.round}`}`;

const metricsLines = (report: MetricsReport): string[][] =>
  report.samples === undefined ? [] : [['', metricsLine(report)]];

function trainerLines({ name, stopped }: NonNullable<PeerStatus['trainer']>): string[][] {
  if (!stopped) return [['trainer', name]];
  const { count, timeMs, reason } = stopped;
  const times = count === 1 ? 'once' : `${count} times`;
  const ago = formatDuration(Math.max(0, Date.now() - timeMs));
  return [
    ['trainer', name],
    ['', `restarted ${times} from the last state, most recently ${ago} ago: ${reason}`],
  ];
}

function memorizingInWords({ choice, studies }: NonNullable<PeerStatus['memorizing']>): string {
  if (!choice && !studies) return 'no (--no-memorize): the model learns language, style and skill';
  const effect = studies
    ? 'everybody with the model can read your sentences'
    : 'once the data become study material, which they are not now';
  return `yes (--memorize): ${effect}`;
}

const tagInWords = ({ allowsTag }: PeerStatus): string =>
  allowsTag
    ? 'allowed: the model learns to write prompts like yours, for generative replay after you leave'
    : 'none: pass --memorize or --no-memorize, without tags.share=0 or MURMUR_GENERATIVE_REPLAY=off, to be replayed after you leave; a tag that was learned earlier stays';

function protectionInWords({ privacy, secure }: PeerStatus, allowsPrivacy: boolean): string {
  if (privacy) return privacyInWords(privacy);
  if (secure) return 'none: the sums over all sites can reveal records';
  return `none: deltas can reveal the training data${allowsPrivacy ? ' (see murmur start --privacy)' : ''}`;
}

function workLines(
  status: PeerStatus,
  timeMs: number,
  isRunning: boolean,
  allowsPrivacy: boolean,
): string[][] {
  const { step, loss, heldOut, sets = [], tokensPerSecond, unit, time, device, blobs, traffic } = status;
  const speed = isRunning && tokensPerSecond > 0 ? `, ${formatCount(tokensPerSecond)} ${unit}/s` : '';
  const next =
    isRunning && status.stepProgress ? ` (the next is ${Math.floor(100 * status.stepProgress)} % done)` : '';
  const work =
    status.trains === false
      ? 'none: this peer is an observer (to train: murmur start --no-observer --data PATH)'
      : `step ${step}${next}, ${lossInWords(loss, unit)}${speed}`;
  return [
    ...[
      ['pool', isRunning ? poolParts(status).join(', ') : ''],
      ['merged', mergedParts(status).join()],
    ].filter(([, text]) => text),
    ...(status.secure?.training === false
      ? []
      : [['training', isRunning && isQueued(status) ? 'none until your turn' : work]]),
    ...(status.probe
      ? [['head', [...probeParts(status.probe), ...probeWarnings(status.probe)].join('; ')]]
      : []),
    ...(status.secure ? [['sites', secureParts(status).join(', ')]] : []),
    ...(status.privacy || status.trains !== false
      ? [['privacy', protectionInWords(status, allowsPrivacy)]]
      : []),
    ...(status.memorizing && !status.privacy
      ? [
          ['memorize', memorizingInWords(status.memorizing)],
          ...(status.isWithdrawn ? [] : [['tag', tagInWords(status)]]),
        ]
      : []),
    ...(status.isWithdrawn
      ? [['replay', 'withdrawn: this peer asks the others never to replay its text']]
      : []),
    ...(isRunning && status.rests ? [['paused', restReason(status.rests)]] : []),
    ...((isRunning && status.unenforced) || []).map((each) => ['limits', unenforcedInWords(each)]),
    ...(heldOut ? [['validation', heldOutInWords(heldOut, unit)], ...metricsLines(heldOut)] : []),
    ...(heldOut?.recall === undefined
      ? []
      : [['', 'on new prompts for trained facts, not on held-out text']]),
    ...ownOutcomeRows(status.outcome),
    ...sets.flatMap((set) => [
      ['evaluated', `${lossInWords(set.loss, unit)} on ${set.set} after round ${set.round}`],
      ...metricsLines(set),
    ]),
    ...(time ? [['engine', timeInWords(time)]] : []),
    ...(device && !status.trainer ? [['device', `${device.name}: ${device.reason}`]] : []),
    ...(status.trainer ? trainerLines(status.trainer) : []),
    ...(blobs ? [['blobs', blobsInWords(blobs)]] : []),
    ...(status.retention ? [['retention', retentionInWords(status.retention)]] : []),
    ['traffic', `${formatBytes(traffic.sent)} sent, ${formatBytes(traffic.received)} received`],
    ['as of', new Date(timeMs).toISOString()],
  ];
}

interface StatusOptions extends StoreOptions {
  readonly checkpoint: boolean;
  readonly alive: boolean;
}

/** A running peer notes its status every few seconds, whatever it does. */
const silentMaxMs = 2 * minute;

const isAlive = (pid: number | null, timeMs = 0): boolean =>
  pid !== null && Date.now() - timeMs < silentMaxMs;

async function isKeeperAlive(directory: string): Promise<boolean> {
  const keeper = (await partOperations()).keeperStatusIn(directory);
  return keeper !== undefined && isAlive(keeper.pid, keeper.timeMs);
}

/** A keeper's directory has no run. For any other, the error stands. */
async function showKeeper(error: unknown, directory: string, json: boolean): Promise<undefined> {
  const hasNoRun = error instanceof RunError && error.code === 'no-store';
  const keeper = hasNoRun && (await partOperations()).keeperStatusIn(directory);
  if (!keeper) throw error;
  const rows = [
    { name: 'keeper', parts: [keeper.pid === null ? 'not running' : `running as process ${keeper.pid}`] },
    ...editionRows(keeper.edition),
    ...keeper.edition.parts.map((part) => ({ name: 'part', parts: [part.name, copiesInWords(part)] })),
  ];
  if (json) console.log(JSON.stringify(keeper));
  else for (const { name, parts } of rows) sayWrapped(printable(`${name.padEnd(12)}${parts.join(', ')}`));
}

export function addStatus(program: Command): void {
  withJson(withStore(program.command('status')))
    .description(
      'Show the state of the run and of this peer: round, members, loss, privacy budget and traffic. ' +
        'Works while the peer is running.',
    )
    .option(
      '--checkpoint',
      'print a link with a trusted block, so that new peers start at the latest snapshot instead of the ' +
        'first round',
      false,
    )
    .option(
      '--alive',
      'health check: exit with code 1 unless the peer or keeper is running and has saved its status in the last 2 ' +
        'minutes',
      false,
    )
    .addHelpText(
      'after',
      `
Example:
  murmur status --store my-run`,
    )
    .action(async ({ store: directory, json, checkpoint, alive }: StatusOptions) => {
      if (checkpoint) {
        const link = await checkpointLink(directory).catch(
          advise('no-checkpoint', ' `murmur link` prints a link without one.'),
        );
        const parts = parseRunLink(link);
        console.log(
          json ? JSON.stringify({ runId: parts.runId, amended: parts.amended, link }) : formatRunWord(parts),
        );
        return;
      }
      const picture = await pictureOf(directory).catch((error: unknown) =>
        showKeeper(error, directory, json),
      );
      const isPeerAlive = picture && isAlive(picture.summary.pid, picture.summary.status?.timeMs);
      if (alive && !isPeerAlive && !(await isKeeperAlive(directory))) process.exitCode = exitCodes.failure;
      if (!picture) return;
      const { summary: found, findings, warnings, run } = picture;
      const missing = missingIn(findings);
      const stall = stallOf(findings);
      if (json)
        console.log(
          JSON.stringify({ ...found, ...(missing && { missing }), ...(stall && { stall }), warnings }),
        );
      else
        for (const [name = '', value = ''] of [
          ...linesOf(found, !rulesOutPrivacy(await settingsOf(directory))),
          ...stallLines(stall, directory, found.pid !== null),
          ...warningsInWords(warnings, run.unit).map((text) => ['warning', text]),
        ])
          sayWrapped(printable(`${name.padEnd(12)}${value}`));
    });
}

const stallLines = (stall: Stall | undefined, directory: string, isRunning: boolean): string[][] =>
  (stall ? stallInWords(stall, directory, isRunning) : []).map((line, index) => [
    index > 0 ? '' : stall?.kind === 'members-missing' ? 'missing' : 'waiting',
    line,
  ]);

function roundInWords(round: number, status: PeerStatus | undefined): string {
  if (status && isQueued(status)) return `${round} here; a queued volunteer syncs just before its turn`;
  if (status?.secure?.training === false) return 'none: the analysis plan trains no model';
  if (status?.trusted?.converged) return `${round}, converged`;
  return `${round}${status && !status.trusted?.earlyStopping ? ` of ${status.rounds}` : ''}, certified`;
}

const nicknameLinesMax = 10;

/** The other peers that have a nickname. */
function nicknameLines(nicknames: Readonly<Record<string, string>>, self: string): string[][] {
  const others = Object.entries(nicknames).filter(([peer]) => peer !== self);
  const more = others.length - nicknameLinesMax;
  return [
    ...others.slice(0, nicknameLinesMax).map(([peer, nickname]) => withNickname(shortName(peer), nickname)),
    ...(more > 0 ? [`and ${more} more (see --json)`] : []),
  ].map((line, index) => [index === 0 ? 'nicknames' : '', line]);
}

const amendmentLinesMax = 3;

const amendmentLines = (amendments: RunStatus['amendments'] = []): string[][] =>
  [
    ...(amendments.length > amendmentLinesMax
      ? [`${amendments.length} times (see --json), most recently:`]
      : []),
    ...amendments.slice(-amendmentLinesMax).map((plan) => `round ${plan.round}: ${planInWords(plan)}`),
  ].map((line, index) => [index === 0 ? 'amended' : '', line]);

function linesOf(
  {
    runId,
    amendments,
    peer,
    pid,
    closed,
    excluded,
    nicknames = {},
    round,
    stateRoot,
    rules,
    evaluations,
    status: saved,
  }: RunStatus,
  allowsPrivacy: boolean,
): string[][] {
  const absence =
    saved && (pid !== null || saved.status.trusted?.converged) ? absenceParts(saved.status) : [];
  const rulesText = rules && rulesInWords(rules);
  return [
    ['run', `${saved?.status.run ?? ''} ${runId}`.trim()],
    ['peer', `${withNickname(peer, nicknames[peer])}${saved ? ` (${roleInWords(saved.status)})` : ''}`],
    ['process', pid === null ? 'not running' : `running, pid ${pid}`],
    ['round', roundInWords(round, saved?.status)],
    ...(absence.length > 0 ? [['state', absence.join('; ')]] : []),
    ...amendmentLines(amendments),
    ...(closed ? [['closed', 'connecting requires the run link']] : []),
    ...excluded.map((one) => ['excluded', one]),
    ['state root', stateRoot ?? '–'],
    ...(rulesText ? [['rules', rulesText]] : []),
    ...(evaluations ? evaluationRows(evaluations) : []),
    ...(saved ? membershipLines(saved.status, pid !== null) : []),
    ...nicknameLines(nicknames, peer),
    ...(saved && !saved.status.volunteer ? [reachLine(saved.status)] : []),
    ...(saved ? workLines(saved.status, saved.timeMs, pid !== null, allowsPrivacy) : []),
  ];
}
