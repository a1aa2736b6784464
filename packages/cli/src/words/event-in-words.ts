import type { PeerEvent } from '@murmuration/peer';
import { dialInWords, reachableInWords } from './dial-in-words.ts';
import { documentsInWords } from './documents-in-words.ts';
import { resultsInWords } from './evaluations-in-words.ts';
import { formatBytes, formatCount } from './format.ts';
import { restInWords } from './limits-in-words.ts';
import { peersInWords } from './peer-names.ts';
import { newPromiseInWords, openStepsInWords } from './privacy-in-words.ts';
import { samplesInWords } from './samples-in-words.ts';

type EventOf<Kind extends PeerEvent['kind']> = Extract<PeerEvent, { kind: Kind }>;

const retirements: Readonly<Record<EventOf<'retired'>['reason'], string>> = {
  leave: 'it asked to leave',
  silent: 'it was silent for too long',
  reopened:
    'the founders reopened the run without it. It goes on as a guest, and a founder lets it vote again by `murmur invite`',
};

function recoveryInWords({ state, round, listed }: EventOf<'recovery'>): string {
  switch (state) {
    case 'opened':
      return `too few members are there to certify: ${listed.length} go on provisionally after round ${round}, until enough are back`;
    case 'adopted':
      return `enough members are back, and have adopted the provisional rounds after round ${round}`;
    case 'abandoned':
      return `the provisional rounds after round ${round} are given up; what they learned comes in with later contributions`;
    case 'reopened':
      return `the founders reopened the run after round ${round}, with ${listed.length} ${listed.length === 1 ? 'member' : 'members'}`;
    case 'overtaken':
      return `the opening of the founders after round ${round} came to nothing: the run had gone on`;
    default:
      return state satisfies never;
  }
}

function resetInWords({ lostSteps, learningRateShare, stuck }: EventOf<'training-reset'>): string {
  if (stuck)
    return 'training finds nothing finite even from the certified parameters: this peer tries again now and then; look at its data, and at the loss of the others';
  const lost = lostSteps === 0 ? '' : `, without its last ${lostSteps === 1 ? 'step' : `${lostSteps} steps`}`;
  const share = `${Number((100 * learningRateShare).toPrecision(2))} %`;
  return `training diverged here: it goes on from the certified parameters${lost}, for a while with ${share} of the learning rate`;
}

function modelInWords({ parameters, pretrained, restored, head }: EventOf<'opened'>): string {
  const state = restored ? `as after round ${head}` : pretrained ? 'pretrained' : 'fresh';
  return pretrained
    ? `${pretrained.name}: ${formatCount(pretrained.frozen)} frozen and ${formatCount(parameters)} trainable parameters, ${state}`
    : `the model has ${formatCount(parameters)} parameters, ${state}`;
}

/** Said once, and not with each result. */
function holdInWords({ isHeld, wasHeld }: EventOf<'evaluated'>): string {
  if (isHeld === wasHeld) return '';
  return isHeld
    ? '. Training goes on, and no state is released until founders have looked (`murmur release --reviewed`)'
    : '. All limits are kept again';
}

/** What somebody is told of an event; `undefined` where the status says it, or several are told together. */
export function eventInWords(event: PeerEvent): string | undefined {
  switch (event.kind) {
    case 'listening':
      return `this peer is ${event.peer}`;
    case 'waiting':
      return `waiting for a peer that has the ${event.for}`;
    case 'documents':
      return documentsInWords(event);
    case 'samples':
      return samplesInWords(event);
    case 'opened':
      if (event.isReading) return 'follows the run and votes while it reads, and trains afterwards';
      return (
        modelInWords(event) +
        (event.trainer === undefined
          ? `\nruns on ${event.device.name}: ${event.device.reason}`
          : `\ntrained by ${event.trainer}`)
      );
    case 'excluded':
      return event.excluded
        ? `the founders have excluded ${event.peer}: whoever hears of it refuses its connections`
        : `the founders have readmitted ${event.peer}`;
    case 'allow-list':
      return event.problem === undefined
        ? `who may connect: ${peersInWords(event.peers)}, listed in ${event.path}`
        : `${event.problem}; until that is mended the list from before counts, with ${peersInWords(event.peers)}`;
    case 'dialled':
      return dialInWords(event);
    case 'reachable':
      return event.reachable
        ? reachableInWords(event.address)
        : 'others cannot reach this peer, so it takes part through those that can be reached; `murmur doctor` says what helps';
    case 'outdated':
      return `${event.peer} has murmur ${event.version} and cannot take part: this run needs format ${event.needed}, that version has format ${event.format}. Its owner must update murmur.`;
    case 'admitted':
      return `${event.peer} is a member from epoch ${event.epoch} on`;
    case 'retired':
      return `${event.peer} is no member from epoch ${event.epoch} on: ${retirements[event.reason]}`;
    case 'recovery':
      return recoveryInWords(event);
    case 'convicted':
      return `${event.peer} signed two things that contradict each other: it is excluded for good from epoch ${event.epoch} on`;
    case 'vote-key-renewed':
      return event.reason === 'restored'
        ? 'this folder may be a copy or an old backup: from now on this peer votes by a new key, once the others know it'
        : 'others know votes of this peer that it does not remember (does a copy of it run?): it votes by a new key, once the others know it';
    case 'copied':
      return `a copy of this peer was started: others see it at ${event.address.replace(/\/p2p\/[^/]+$/, '')}. A key belongs in one place, so the copy stops, and this peer goes on`;
    case 'installed':
      return `downloaded and verified the state of round ${event.round} (${formatBytes(event.bytes)})`;
    case 'diverged':
      return `DIVERGED at round ${event.round}: the certificate says ${event.expected}, this peer computed ${event.computed || 'nothing: one of its deltas is invalid here'}; ${event.again ? 'for the second time, with a state taken anew: this peer stops' : 'the state is taken anew'}`;
    case 'conflict':
      if (event.reopened)
        return `the founders reopened the run after round ${event.round - 1} without the round ${event.round} that this peer has. It stops, and can come back with a new folder: \`murmur join LINK --store NEW-FOLDER\``;
      return `TWO HISTORIES: round ${event.round} is block ${event.ours} here, and block ${event.theirs} ${event.from.length > 0 ? `by ${event.from.join(', ')}` : 'by a certificate'}. Both are certified: ask the founders which one is the run's. This peer stops.`;
    case 'samples-skipped':
      return event.count === 1
        ? `a sample is left out of training: ${event.first}`
        : `${event.count} samples are left out of training, among them: ${event.first}`;
    case 'files-missing':
      return `${event.count === 1 ? 'a file that was read before is' : `${event.count} files that were read before are`} gone, and nothing is learned from ${event.count === 1 ? 'it' : 'them'}: ${event.first}`;
    case 'units-miscounted':
      return `the sampling rate of differential privacy is set for ${event.planned} units, but the data have ${event.count} to train on. The guarantee holds, but training suffers: pass a round number that may be public as --privacy-units`;
    case 'steps-skipped':
      return `${event.count === 1 ? 'a training step was' : `${event.count} training steps were`} not taken: loss or gradient was not finite`;
    case 'loss-risen':
      return `the loss is more than ${event.count} times as high as it was: steps do harm. If the others see it, too, the run's learning rate is too high: found it anew with a lower --learning-rate`;
    case 'training-reset':
      return resetInWords(event);
    case 'trainer-stopped':
      return `${event.reason}. It starts again in ${event.secondsToStart} s, from the last state; this peer goes on voting`;
    case 'trainer-restarted':
      return 'the trainer is there again, and trains';
    case 'trainer-awaited':
      if (event.isAtWork)
        return `the trainer has said nothing for ${event.seconds} s: it may hang, and is started again if it stays silent. What it writes is in ${event.output}`;
      return `the trainer ${event.isConnected ? 'gets ready' : 'has not connected yet'}, ${event.seconds} s after its start. What it writes is in ${event.output}`;
    case 'faster-trainer':
      return `PyTorch multiplies matrices ${Math.round(event.speed)} times as fast on ${event.device}: \`murmur start --trainer torch\` trains there`;
    case 'set-unreadable':
      return `the evaluation set ${event.set} cannot be measured until that is mended: ${event.reason}`;
    case 'evaluated':
      return `members evaluated round ${event.round}: ${resultsInWords(event)}${holdInWords(event)}`;
    case 'not-evaluated':
      return `this peer could not evaluate round ${event.round}, and leaves that to the others: ${event.reason}`;
    case 'released':
      return `the founders have released the model after round ${event.round}: \`murmur export --release\` writes it`;
    case 'withdrawn':
      return `the model after round ${event.round} is no release any more: founders have withdrawn it`;
    case 'engine-restarted':
      return `the engine died and was started again: ${event.reason}`;
    case 'end-wanted':
      return `the founder ${event.founder} lets the run end with round ${event.rounds}, and others must want the same: \`murmur extend --rounds ${event.rounds}\``;
    case 'end-stays':
      return event.peers.length > 0
        ? `the end stays at round ${event.rounds} until enough members can follow: ${event.peers.join(', ')} must update murmur`
        : `the founders have moved the end to round ${event.rounds} meanwhile, so that round ${event.wanted} no longer counts: ask again if you still want it`;
    case 'end-moved':
      return `the founders let the run end with round ${event.rounds}`;
    case 'ended':
      return `the run is over: round ${event.round}, state root ${event.stateRoot}`;
    case 'converged':
      return `converged after round ${event.round}: no peer's validation loss improves any more`;
    case 'resumed':
      return 'training resumes: a peer has more to learn';
    case 'fetching':
    case 'certified':
    case 'skipped':
    case 'expired':
    case 'connected':
    case 'disconnected':
    case 'status':
    case 'reading':
    case 'downloading':
    case 'contributed':
      return undefined;
    case 'disk-low':
      return `the disk is nearly full: ${formatBytes(event.freeBytes)} are free, and below ${formatBytes(event.restsBelow)} this peer rests. Make room, or let it take less by \`murmur limits --disk\``;
    case 'limits':
      return 'the limits of this peer have changed: `murmur limits` shows them';
    case 'privacy':
      return newPromiseInWords(event);
    case 'spending-unknown':
      return 'THE PRIVACY BUDGET MAY BE SPENT TWICE: this is a backup or copy from murmur 0.5.0, without the privacy ledger of its original. If the original trained after the backup, stop now, and start once with --privacy-spent and the last ε of the original';
    case 'trained-without-noise':
      return `what this peer promises does not cover ${openStepsInWords(event.steps)}`;
    case 'rests':
      return restInWords(event);
    case 'trains-on':
      return 'this peer trains again';
    default:
      return event satisfies never;
  }
}
