/** What a peer's owner can type next: as a guest, and when training is done. */

import { isStatisticsOnly, type RunConfig, taskTraitsOf, tokenizerFileOf } from '@murmuration/base';
import { notableRise, type Peer, type PeerEvent, type PeerStatus } from '@murmuration/peer';
import { bagOfWordsWarnings, bestRound, outcomeWarnings, settingsOf } from '@murmuration/run';
import { commandLine, formatShare } from '@murmuration/system/command';
import { defaultStore } from '../default-store.ts';
import { absenceParts } from '../words/absence-in-words.ts';
import { ownOutcomeRows } from '../words/own-outcome-in-words.ts';
import { probeWarnings } from '../words/probe-in-words.ts';
import { warningsInWords } from '../words/warnings-in-words.ts';
import type { PeerView } from './peer-view.ts';

/** In nats a token. Near a loss of 0, a large ratio is noise. */
const notableLossDifference = 0.001;

/** What guests weigh in a run that caps them, and how one becomes a member. */
export function guestInWords(
  { aggregation: { guestShare }, membership: { earnedAfter } }: RunConfig,
  peer: string,
): string {
  const earned = earnedAfter > 0 ? ` Guests can also become members after ${earnedAfter} rounds.` : '';
  return (
    `this peer is a guest: all guests together have at most ${formatShare(guestShare / (1 + guestShare))} of the weight in a round. ` +
    `An invitation gives it a full share within a few rounds. If it has none, ask a founder to run \`murmur invite ${peer}\`, and join again with the link that it prints.${earned}`
  );
}

const placeOf = (store: string): readonly string[] => (store === defaultStore ? [] : ['--store', store]);

/** The commands that use the model. */
function modelCommands(
  { data, delta, partOf, name, founders }: RunConfig,
  store: string,
  { peer, privacy, secure }: PeerStatus,
): readonly string[] {
  const chats = tokenizerFileOf(data)?.chat !== undefined;
  const task = taskTraitsOf(data);
  const save = ['export', task.exports.includes('transformers') ? 'our-model' : 'our-model.onnx'];
  const transcribe =
    data.kind === 'speech' ? [['predict', '--data', 'interview.mp3', '--out', 'interview.srt']] : [];
  const uses = [
    ...(task.generates ? [chats ? ['chat'] : ['generate', '--prompt', 'The']] : transcribe),
    save,
  ];
  const [use = [], ...others] = uses;
  const offer = founders.includes(peer) ? [['part', 'offer']] : [];
  const results = secure?.sums ? [['eval', '--all-sites']] : [];
  const commands = (partOf ? [[...use, '--part', name], ...others, ...offer] : [...results, ...uses]).map(
    (words) => [...words, ...placeOf(store)],
  );
  const found = ['part', 'found', '--from', store, '--name', 'NAME', '--data', 'PATH', '--store', 'NAME'];
  // A private local part leaves only through `part found`.
  const allowed = delta.localFrom && privacy ? commands.filter(([verb]) => verb !== 'export') : commands;
  return [...allowed, ...(delta.localFrom ? [found] : [])].map((words) => commandLine(words));
}

/** For a peer that its owner has stopped before the end of training, or of its sums. */
export async function tellStopped(status: PeerStatus, view: PeerView, store: string): Promise<void> {
  const { round, phase, trusted, secure } = status;
  const isTrained = phase === 'ended' || trusted?.converged;
  if (round === 0 || (isTrained && secure?.complete !== false)) return;
  const when = isTrained ? 'before the results were summed, which needs all sites' : `after round ${round}`;
  view.tell(`stopped ${when}. To resume, or to use the model as it is:`);
  const resume = commandLine(['start', ...placeOf(store)]);
  for (const command of [resume, ...modelCommands(await settingsOf(store), store, status)])
    view.give(`  ${command}`);
}

export function betterRoundInWords({ outcome, heldOut, privacy }: PeerStatus): string | undefined {
  if (!outcome?.gain || privacy || !heldOut || heldOut.loss <= notableRise * heldOut.best.loss)
    return undefined;
  if (heldOut.loss - heldOut.best.loss < notableLossDifference) return undefined;
  return `round ${heldOut.best.round} had a ${formatShare(1 - heldOut.best.loss / heldOut.loss)} lower loss on your validation split: to use that model, pass --best`;
}

/** A volunteer's deltas are not in the ledger, and a local part is personal already. */
const hasBaseline = ({ delta }: RunConfig, { trains, volunteer, heldOut }: PeerStatus): boolean =>
  trains === true && heldOut !== undefined && !volunteer && delta.localFrom === undefined;

export const nextEvent = (peer: Peer, matches: (event: PeerEvent) => boolean): Promise<void> =>
  new Promise((resolve) => {
    const stopListening = peer.on((event) => {
      if (!matches(event)) return;
      stopListening();
      resolve();
    });
  });

/** `serves`: whether the peer goes on after training. */
export function tellNextSteps(
  peer: Peer,
  view: PeerView,
  { store, serves }: { readonly store: string; readonly serves: boolean },
): void {
  const stopListening = peer.on(async (event) => {
    if (event.kind !== 'status' || event.status.phase !== 'running') return;
    stopListening();
    const { role, trains, trusted, pools } = event.status;
    if (role === 'guest' && trains && !trusted && !pools)
      view.tell(guestInWords(await settingsOf(store), peer.id), 'warning');
  });
  let awaitsSums = false;
  peer.on(async ({ kind }) => {
    if (kind !== 'ended' && kind !== 'converged' && kind !== 'budgets-spent') return;
    const { outcome, unit, privacy, probe } = peer.status();
    if (kind === 'budgets-spent' && !outcome) return;
    const run = await settingsOf(store);
    if (isStatisticsOnly(run)) {
      if (serves)
        view.tell('this peer serves the sums to peers that were offline, until you stop it (Ctrl-C)');
      view.tell(`the results are ready. Next${serves ? ', in another terminal' : ''}:`);
      return view.give(
        `  ${commandLine(['eval', '--all-sites', '--report', 'study.html', ...placeOf(store)])}`,
      );
    }
    // After a restart, the event can precede the status of the sums.
    const isSummed = peer.status().secure?.complete ?? !run.sites;
    if (!isSummed) {
      if (awaitsSums) return;
      awaitsSums = true;
      view.tell('keep this peer running: the results are not summed over all sites yet');
      await nextEvent(peer, () => peer.status().secure?.complete === true);
    }
    const commands = modelCommands(run, store, peer.status());
    if (serves)
      view.tell(
        'this peer serves the model to peers that were offline or join late, until you stop it (Ctrl-C)',
      );
    else if (kind === 'converged')
      view.tell('this peer stops soon; pass --no-until-end to keep it running for peers that join late');
    const [absence] = peer.status().unfinished ? absenceParts(peer.status()) : [];
    if (absence) view.tell(`${absence}: training resumes when they return`);
    const warnings = [
      ...warningsInWords(
        [...outcomeWarnings(outcome, true), ...bagOfWordsWarnings(outcome?.bagOfWords)],
        unit,
      ),
      ...(probe ? probeWarnings(probe) : []),
    ];
    const { agreed, rounds } = await bestRound(store).catch(() => ({ agreed: undefined, rounds: [] }));
    const used = rounds.find(({ round }) => round === agreed);
    const gain = used &&
      outcome?.gain && { ...outcome.gain, round: used.round, bitsPerByte: used.loss / Math.LN2 };
    for (const row of ownOutcomeRows(gain ? { ...outcome, gain } : outcome)) view.tell(row.join(': '));
    if (outcome && privacy)
      view.tell('with --privacy, only `murmur eval --data PATH` measures answers and recitation');
    for (const warning of warnings) view.tell(warning, 'warning');
    const better = agreed
      ? `commands use round ${agreed}: later rounds overfitted. For another one, pass --round`
      : betterRoundInWords(peer.status());
    if (better) view.tell(better);
    const next =
      warnings.length > 0 || outcome?.recitation?.hasStopped
        ? 'to use the model as it is'
        : 'the model is ready. Next';
    view.tell(`${next}${serves ? ', in another terminal' : ''}:`);
    for (const command of commands) view.give(`  ${command}`);
    if (!hasBaseline(run, peer.status())) return;
    view.tell('to fine-tune a personal model, and see whether joining paid off:');
    view.give(`  ${commandLine(['compare', ...placeOf(store)])}`);
  });
}
