import type { PeerEvent } from '@murmuration/peer';
import { counted, formatBytes, formatCount, formatDuration } from '@murmuration/system/command';
import { amendedInWords, pendingInWords } from './amendment-in-words.ts';
import { dialInWords, reachableInWords, withoutPeer } from './dial-in-words.ts';
import { documentsInWords, memorizedInWords } from './documents-in-words.ts';
import { resultsInWords } from './evaluations-in-words.ts';
import { restInWords, unenforcedInWords } from './limits-in-words.ts';
import { metricsLine } from './metrics-in-words.ts';
import { peersInWords } from './peer-names.ts';
import { evictionCauses, volunteerParts } from './pool-in-words.ts';
import { newPromiseInWords, openStepsInWords } from './privacy-in-words.ts';
import { probeInWords } from './probe-in-words.ts';
import { runPartInWords } from './progress-in-words.ts';
import { isolationInWords, rendezvousInWords } from './rendezvous-in-words.ts';
import { samplesInWords } from './samples-in-words.ts';
import { missingRoundInWords } from './stall-in-words.ts';
import { stoppingInWords } from './stopping-in-words.ts';
import { syncedInWords } from './synced-in-words.ts';

type EventOf<Kind extends PeerEvent['kind']> = Extract<PeerEvent, { kind: Kind }>;

const retirements: Readonly<Record<EventOf<'retired'>['reason'], string>> = {
  leave: 'it asked to leave',
  silent: 'it was inactive for too long',
  reopened:
    'the founders reopened the run without it. It continues as a guest; a founder can restore its vote with `murmur invite`',
};

function recoveryInWords({ state, round, listed }: EventOf<'recovery'>): string {
  switch (state) {
    case 'opened':
      return `quorum lost after round ${round}: provisional rounds continue with ${counted(listed.length, 'member')} until enough members are back`;
    case 'adopted':
      return `quorum restored: the members have adopted the provisional rounds after round ${round}`;
    case 'abandoned':
      return `the provisional rounds after round ${round} were discarded; their progress goes into later contributions`;
    case 'reopened':
      return `the founders reopened the run after round ${round}, with ${listed.length} ${listed.length === 1 ? 'member' : 'members'}`;
    case 'overtaken':
      return `the founders' recovery statement after round ${round} had no effect: the run had already continued`;
  }
}

function resetInWords({ lostSteps, learningRateShare, stuck }: EventOf<'training-reset'>): string {
  if (stuck)
    return 'loss or gradient is NaN or infinite even with the certified parameters: this peer retries periodically. Check its data, and the loss of the other peers';
  const lost =
    lostSteps === 0 ? '' : `, discarding the last ${lostSteps === 1 ? 'step' : `${lostSteps} steps`}`;
  const share = `${Number((100 * learningRateShare).toPrecision(2))} %`;
  return `local training diverged: resuming from the certified parameters${lost}, temporarily at ${share} of the learning rate`;
}

function modelInWords({
  parameters,
  pretrained,
  hasGivenWeights,
  restored,
  head,
}: EventOf<'opened'>): string {
  // An ONNX file does not record whether its weights were ever trained.
  const origin = hasGivenWeights ? "with the weights of the founder's model" : 'newly initialized';
  const state = restored
    ? `resumed from the checkpoint of round ${head}`
    : pretrained
      ? 'pretrained'
      : origin;
  return pretrained
    ? `${pretrained.name}: ${formatCount(pretrained.frozen)} frozen and ${formatCount(parameters)} trainable parameters, ${state}`
    : `the model has ${formatCount(parameters)} parameters, ${state}`;
}

/** Said once, and not with each result. */
function holdInWords({ isHeld, wasHeld }: EventOf<'evaluated'>): string {
  if (isHeld === wasHeld) return '';
  return isHeld
    ? '. Training continues, but releases are on hold until the founders review the results (`murmur release --reviewed`)'
    : '. All results are within their limits again';
}

const sitesInWords = ({ sites, training }: Extract<PeerEvent, { kind: 'sites' }>): string =>
  `secure aggregation over ${sites.length} sites: ` +
  (training === false
    ? 'statistics are masked, and no model is trained'
    : 'gradients are masked, and every step needs all sites');

/** The status counts the sums between the first and the last. */
function summedInWords({ step, complete }: Extract<PeerEvent, { kind: 'summed' }>): string | undefined {
  if (complete) return 'secure aggregation is complete: all results are summed over all sites';
  return step === 0 ? 'summing statistics over all sites' : undefined;
}

/** What somebody is told of an event; `undefined` where the status says it, or several are told together. */
export function eventInWords(event: PeerEvent): string | undefined {
  switch (event.kind) {
    case 'listening':
      return `this peer is ${event.peer}`;
    case 'waiting':
      return `waiting for a peer that has the ${runPartInWords(event.for)}`;
    case 'documents':
      return documentsInWords(event);
    case 'memorizing':
      return memorizedInWords(event);
    case 'samples':
      return samplesInWords(event);
    case 'unnamed-classes':
      return 'the run has no class names, so this peer numbered its labels in sorted order. Check that each index means the same on every peer; a classes.txt beside the images sets another order';
    case 'other-classes':
      return `${event.peer} has other class names than this peer, or another order, and the run has none. Check that each index means the same on both; a classes.txt beside the images sets the order`;
    case 'opened':
      if (event.isReading)
        return 'this peer follows the run and votes while it reads its data; training starts afterward';
      return (
        modelInWords(event) +
        (event.trainer === undefined
          ? `\nrunning on ${event.device.name}: ${event.device.reason}`
          : `\ntrained by ${event.trainer}`)
      );
    case 'excluded':
      return event.excluded
        ? `the founders have excluded ${event.peer}: peers that receive the notice refuse its connections`
        : `the founders have readmitted ${event.peer}`;
    case 'allow-list':
      return event.problem === undefined
        ? `allowlist: ${peersInWords(event.peers)} may connect, listed in ${event.path}`
        : `the previous allowlist (${peersInWords(event.peers)}) applies until this is fixed: ${event.problem}`;
    case 'dialled':
      return dialInWords(event);
    case 'rendezvous':
      return rendezvousInWords(event.nodes);
    case 'isolated': {
      const { text, details } = isolationInWords(event.cause);
      return [text, ...details].join('\n- ');
    }
    case 'reachable':
      return event.reachable
        ? reachableInWords(event.address)
        : 'this peer is not reachable (NAT or firewall?) and takes part through reachable peers; run `murmur doctor` for advice';
    case 'outdated':
      return `${event.peer} has murmur ${event.version} and cannot take part: this run needs format ${event.needed}, that version has format ${event.format}. Its owner must update murmur.`;
    case 'admitted':
      return `${event.peer} is a member as of membership epoch ${event.epoch}`;
    case 'retired':
      return `${event.peer} is not a member as of membership epoch ${event.epoch}: ${retirements[event.reason]}`;
    case 'stopping':
      return stoppingInWords(event);
    case 'recovery':
      return recoveryInWords(event);
    case 'convicted':
      return `${event.peer} signed two conflicting messages (equivocation): it is permanently excluded as of membership epoch ${event.epoch}`;
    case 'vote-key-renewed':
      return event.reason === 'restored'
        ? 'this data directory may be a copy or an old backup: this peer votes with a new key once the other peers have received it'
        : 'other peers have votes from this peer that it has no record of (is a copy running?): it votes with a new key once the other peers have received it';
    case 'copied':
      return `a copy of this peer was started at ${withoutPeer(event.address)}. A key must run in one place only, so the copy stops and this peer continues`;
    case 'installed':
      return `downloaded and verified the state of round ${event.round} (${formatBytes(event.bytes)})`;
    case 'diverged':
      return `DIVERGED at round ${event.round}: the certified state root is ${event.expected}, this peer computed ${event.computed || 'nothing: one of its deltas is invalid here'}; ${event.again ? 'this happened again after reloading the state, so this peer stops' : 'reloading the state'}`;
    case 'conflict':
      if (event.reopened)
        return `the founders reopened the run after round ${event.round - 1} without this peer's round ${event.round}. This peer stops. Join again with a new data directory: \`murmur join LINK --store NEW-DIRECTORY\``;
      return `LEDGER FORK: round ${event.round} is block ${event.ours} here, and block ${event.theirs} ${event.from.length > 0 ? `according to ${event.from.join(', ')}` : 'according to a certificate'}. Both are certified, so this peer stops. Ask the founders which history to follow.`;
    case 'samples-skipped':
      return event.count === 1
        ? `skipped a training sample: ${event.first}`
        : `skipped ${event.count} training samples, including: ${event.first}`;
    case 'files-missing':
      return event.count === 1
        ? `a data file that was read earlier is missing and is not trained on: ${event.first}`
        : `${event.count} data files that were read earlier are missing and are not trained on, including: ${event.first}`;
    case 'data-changed':
      return 'the data files have changed: reloading them';
    case 'data-unusable':
      return `cannot train on the data; this peer still votes: ${event.reason}`;
    case 'files-skipped':
      return `skipped ${event.count === 1 ? '' : `${event.count} files, including `}${event.path}: ${event.reason}`;
    case 'recipe-warning':
      return event.problem;
    case 'units-miscounted':
      return `the DP-SGD sampling rate is set for ${event.planned} privacy units, but the training data has ${event.count}. The privacy guarantee holds, but training suffers: pass a round number that may be public as --privacy-units`;
    case 'local-part-reset':
      return `this peer's local part starts anew after ${event.count} steps: the checkpoint has none that was trained under the present privacy settings. To get it back, restore a backup and start with the earlier settings`;
    case 'replay-withdrawn':
      return event.isOwn
        ? 'this peer asks the others never to replay its text; versions up to 0.8.0 ignore that. To be replayed again, join with a new data directory'
        : `${event.peer} has asked not to be replayed`;
    case 'generative-replay':
      return replayInWords(event);
    case 'steps-skipped':
      return `${event.count === 1 ? 'a training step was' : `${event.count} training steps were`} skipped: loss or gradient was NaN or infinite`;
    case 'loss-risen':
      return `the training loss has risen to more than ${event.count} times its earlier value. If other peers see this too, the run's learning rate is too high: create a new run with a lower --learning-rate`;
    case 'training-reset':
      return resetInWords(event);
    case 'trainer-stopped':
      return `restarting the trainer from the last state in ${event.secondsToStart} s (this peer keeps voting): ${event.reason}`;
    case 'trainer-lacks-replay':
      return `the model may forget its general knowledge: the trainer (${event.trainer}) has no KL regularization. Use --trainer torch or --no-trainer. A --model file needs a function logits, and another program must implement \`replay\` of PROTOCOL.md`;
    case 'trainer-lacks-recipe':
      return `training departs from the recipe: the trainer (${event.trainer}) does not support ${event.keys.join(', ')}. Use --no-trainer, or see docs/guides/gpus-and-clusters.md`;
    case 'job':
      return event.name && `a job has attached: ${event.name}`;
    case 'job-failed':
      return `cannot exchange parameters with the attached job (this peer keeps voting): ${event.problem}`;
    case 'trainer-restarted':
      return 'the trainer has restarted and is training';
    case 'trainer-awaited':
      if (event.isAtWork)
        return `no message from the trainer for ${event.seconds} s: it may be hung, and is restarted if it stays silent. Its output is in ${event.output}`;
      return `the trainer ${event.isConnected ? 'is still initializing' : 'has not connected yet'}, ${event.seconds} s after its start. Its output is in ${event.output}`;
    case 'faster-trainer':
      return `PyTorch multiplies matrices ${Math.round(event.speed)} times as fast on ${event.device}: to train there, run \`murmur start --trainer torch\``;
    case 'final-metrics':
      return `final model on ${event.set ?? 'the validation split'}: loss ${event.loss.toFixed(3)}, ${metricsLine(event)}`;
    case 'set-unreadable':
      return `cannot evaluate on the evaluation set ${event.set} until this is fixed: ${event.reason}`;
    case 'evaluated':
      return `members evaluated round ${event.round}: ${resultsInWords(event)}${holdInWords(event)}`;
    case 'not-evaluated':
      return `this peer could not evaluate round ${event.round} and leaves it to the other members: ${event.reason}`;
    case 'released':
      return `the founders have released the model after round ${event.round}: export it with \`murmur export --release\``;
    case 'amended':
      return amendedInWords(event);
    case 'amendment-pending':
      return pendingInWords(event);
    case 'withdrawn':
      return `the founders have withdrawn the release of round ${event.round}`;
    case 'engine-restarted':
      return `the engine crashed and was restarted: ${event.reason}`;
    case 'end-wanted':
      return `${event.founder}, a founder, proposes to end the run at round ${event.rounds}; more founders must agree: \`murmur extend --rounds ${event.rounds}\``;
    case 'end-stays':
      return `the founders have moved the end of the run to round ${event.rounds}, which cancels your request for round ${event.wanted}: run \`murmur extend\` again if you still want it`;
    case 'end-moved':
      return `the founders have moved the end of the run to round ${event.rounds}`;
    case 'measuring':
      return `computing the final figures for round ${event.round}; this can take a few minutes`;
    case 'ended':
      return event.round === 0
        ? 'the run is over'
        : `the run is over: round ${event.round}, state root ${event.stateRoot}`;
    case 'converged':
      return `converged after round ${event.round}: no peer's validation loss is improving (early stopping)`;
    case 'budgets-spent':
      return `training is over after round ${event.round}, before the last one: peers have too little privacy budget left, or have stopped at recitation`;
    case 'resumed':
      return 'training resumes: a peer has joined, has new data, or is improving again';
    case 'keeping':
    case 'fetching':
    case 'certified':
    case 'skipped':
    case 'expired':
    case 'nickname':
    case 'connected':
    case 'disconnected':
    case 'status':
    case 'reading':
    case 'downloading':
    case 'saving':
    case 'contributed':
      return undefined;
    case 'offline-steps-sent':
      return `sent the ${event.steps} steps that this peer trained alone; stay online together for about two minutes`;
    case 'probe':
      return probeInWords(event);
    case 'checkpoints':
      return `saving a checkpoint of ${formatBytes(event.bytes)} every ${formatDuration(1_000 * event.intervalSeconds)}: a crash loses at most that much unsent training, and no certified round. --daily-writes changes this`;
    case 'entries-missing':
      return missingRoundInWords(event.round);
    case 'synced-folder':
      return syncedInWords(event.path, event.service);
    case 'disk-low':
      return `the disk is nearly full: ${formatBytes(event.freeBytes)} free, and training is paused below ${formatBytes(event.restsBelow)}. Free up space, or limit this peer's disk use with \`murmur limits --disk\``;
    case 'limit-unenforced':
      return unenforcedInWords(event);
    case 'limits':
      return 'the limits of this peer have changed: `murmur limits` shows them';
    case 'privacy':
      return newPromiseInWords(event);
    case 'spending-unknown':
      return 'THE PRIVACY BUDGET MAY BE SPENT TWICE: this is a backup or copy from murmur 0.5.0, without the privacy account of its original. If the original trained after the backup, stop now, and start once with --privacy-spent and the last ε of the original';
    case 'sites':
      return sitesInWords(event);
    case 'summed':
      return summedInWords(event);
    case 'sum-failed':
      return event.reason;
    case 'trained-without-noise':
      return `the privacy guarantee does not cover ${openStepsInWords(event.steps)}`;
    case 'rests':
      return restInWords(event);
    case 'volunteer':
      return `volunteer: ${volunteerParts(event).join('; ')}`;
    case 'evicted':
      return `evicted a volunteer until round ${event.until}: ${evictionCauses[event.reason]}. If you trust it, run \`murmur exclude --readmit ${event.peer}\``;
    case 'trains-on':
      return 'training has resumed';
    default:
      return event satisfies never;
  }
}

function replayInWords({ count, problem }: { readonly count: number; readonly problem?: string }): string {
  if (problem)
    return `generative replay cannot draw samples, so the model may forget absent peers: ${problem}`;
  if (count === 0) return 'generative replay has ended';
  return `generative replay: training also on samples that the model writes for ${counted(count, 'absent peer')}`;
}
