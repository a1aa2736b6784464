import type { Statement } from '../../statements/statement.ts';
import { type Machine, openingOf, tipOf } from '../machine.ts';
import { isReadyToTrain } from '../peers/first-peers.ts';
import {
  addsHoldings,
  isOutrun,
  isRepeated,
  noteHoldings,
  notePresence,
  noteRepeated,
} from '../peers/peer-activity.ts';
import { answer } from '../publishing/answers.ts';
import { publishPresence, sendPresence } from '../publishing/presences.ts';
import { isStopping, offersToInherit } from '../work/clean-stop.ts';
import { noteOffer } from '../work/stragglers.ts';
import { accept, acceptOutrun, ignore, type Judgement, reject } from './judgement.ts';
import { isVerified, problemOfSignature } from './signatures.ts';

/** R20 to R25. */
export function judgePresence(
  machine: Machine,
  statement: Extract<Statement, { kind: 'presence' }>,
): Judgement {
  const { presence } = statement;
  if (presence.peer === machine.init.self) return ignore('R20', 'own presence');
  if (tipOf(machine).state.convicted.includes(presence.peer))
    return ignore('R20', 'presence of a convicted peer');
  if (presence.final > presence.head) return reject('R21', 'presence at impossible heights');
  if (presence.offers && !machine.rules.run.trusted)
    return reject('R21', 'presence with an offer outside a trusted run');
  if (presence.alwaysOn && !machine.rules.run.trusted?.alwaysOn)
    return reject('R21', 'always-on presence in a run without that setting');
  const outrun = isOutrun(machine, presence);
  if (isVerified(machine, statement) || (outrun && !addsHoldings(machine, presence)))
    return ignore('R22', 'known presence');
  const problem = problemOfSignature(machine, statement, 'R23', 'R24');
  if (problem) return problem;
  if (outrun) {
    noteHoldings(machine, presence);
    return acceptOutrun;
  }
  const repeated = isRepeated(machine, presence);
  const known = machine.peers.standings.get(presence.peer);
  const isNewTrainer =
    presence.offers === 'training' &&
    (known?.life !== presence.life || !isReadyToTrain(machine, presence.peer));
  if (repeated) noteRepeated(machine, presence);
  else notePresence(machine, presence);
  if (presence.opening === openingOf(machine)) {
    answer(machine, presence, known);
    noteOffer(machine, presence);
    if (isStopping(machine, presence.peer) && offersToInherit(machine)) sendPresence(machine, []);
  }
  if (isNewTrainer && isReadyToTrain(machine, presence.peer)) publishPresence(machine);
  return repeated ? ignore('R25', 'known presence') : accept;
}
