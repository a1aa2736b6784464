import { equals } from 'uint8arrays/equals';
import type { Statement } from '../../statements/statement.ts';
import { isSameEpoch } from '../../statements/vote.ts';
import { epochIdOf, type Machine } from '../machine.ts';
import { noticeOwn } from '../votes/forgotten-votes.ts';
import { noteProposal } from '../votes/view-patience.ts';
import { isOpenView, keepProposed, proposerOfView } from '../votes/views.ts';
import { lookForConflict } from './contradictions.ts';
import { accept, ignore, type Judgement, reject } from './judgement.ts';
import { ofOtherEpoch } from './other-epochs.ts';
import { isSigned } from './signatures.ts';

/** R30 to R36. */
export function judgeProposal(
  machine: Machine,
  statement: Extract<Statement, { kind: 'proposal' }>,
): Judgement {
  const { proposal, bytes } = statement;
  const forged = lookForConflict(machine, statement, 'R30');
  if (forged) return forged;
  if (!isSameEpoch(proposal, epochIdOf(machine))) return ofOtherEpoch(machine, proposal, statement, 'R31');
  if (!isOpenView(machine, proposal.view)) return ignore('R32', `proposal of view ${proposal.view}`);
  if (proposal.proposer !== proposerOfView(machine, proposal.view))
    return reject('R33', 'proposal out of turn');
  if (proposal.header.epoch !== proposal.epoch || !equals(proposal.header.run, machine.rules.runDigest))
    return reject('R34', 'proposal of a block of another epoch or run');
  if (proposal.proposer === machine.init.self) noticeOwn(machine, statement);
  const { notarized, proposal: known } = machine.votes.views.get(proposal.view) ?? {};
  const isChosen = notarized?.block === proposal.block && known?.proposal.block !== proposal.block;
  if (known && !isChosen) return ignore('R35', 'second proposal of a view');
  if (!isSigned(machine, statement)) return reject('R36', 'proposal with an invalid signature');
  if (!known) noteProposal(machine, proposal);
  keepProposed(machine, proposal, bytes);
  return accept;
}
