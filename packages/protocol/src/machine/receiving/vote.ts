import type { Statement } from '../../statements/statement.ts';
import { isSameEpoch } from '../../statements/vote.ts';
import { decide } from '../chain/finality.ts';
import { epochIdOf, type Machine, votersOf } from '../machine.ts';
import { noticeOwn } from '../votes/forgotten-votes.ts';
import { addCertificate, countVote, isLateVote, isOpenView, noteVoter } from '../votes/views.ts';
import { ownVoteKey } from '../votes/vote-key.ts';
import { lookForConflict } from './contradictions.ts';
import { accept, ignore, type Judgement, reject } from './judgement.ts';
import { ofOtherEpoch } from './other-epochs.ts';
import { isSigned } from './signatures.ts';

type VoteStatement = Extract<Statement, { kind: 'vote' }>;

/** R40 to R47. */
export function judgeVote(machine: Machine, statement: VoteStatement): Judgement {
  const { vote } = statement;
  const forged = lookForConflict(machine, statement, 'R40');
  if (forged) return forged;
  if (!isSameEpoch(vote, epochIdOf(machine))) return ofOtherEpoch(machine, vote, statement, 'R41');
  const late = isLateVote(machine, vote);
  if (!late && !isOpenView(machine, vote.view)) return ignore('R42', `vote of view ${vote.view}`);
  if (!votersOf(machine).includes(vote.voter)) return reject('R43', 'vote by a non-voter');
  if (vote.voter === machine.init.self) return judgeOwnVote(machine, statement);
  if (machine.votes.views.get(vote.view)?.[vote.choice].has(vote.voter)) return ignore('R46', 'known vote');
  if (!isSigned(machine, statement)) return reject('R47', 'vote with an invalid signature');
  if (late) {
    noteVoter(machine, vote);
    return accept;
  }
  const certificate = countVote(machine, vote, statement);
  if (certificate?.choice === 'finalize') decide(machine, certificate);
  else if (certificate) addCertificate(machine, certificate);
  return accept;
}

/** A vote in our name may tell that we have forgotten it. One that no key of ours has signed is a forgery. */
function judgeOwnVote(machine: Machine, statement: VoteStatement): Judgement {
  if (!isSigned(machine, statement, ownVoteKey(machine).key) && !isSigned(machine, statement))
    return reject('R44', 'vote with an invalid signature');
  noticeOwn(machine, statement);
  return ignore('R45', 'own vote');
}
