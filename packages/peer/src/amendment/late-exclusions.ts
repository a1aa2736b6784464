import { type RunConfig, runDigest, runIdOf } from '@murmuration/base';
import { Exclusions, parseExclusion, signExclusion } from '@murmuration/protocol';
import { type Store, verifySignature } from '@murmuration/store';
import { readCommand } from '../commands/commands.ts';

/** A successor lists who was excluded when it was drafted. What this founder has decided since, it signs again. */
export function withLateExclusions(store: Store, known: Exclusions, successor: RunConfig): Exclusions {
  const [{ identity }, { founders }, runId] = [store, successor, runIdOf(successor)];
  const carried = new Exclusions({ run: successor, runId, verify: verifySignature });
  const own = readCommand(store.directory, 'amendment');
  const approvedMs = (own?.run === store.runId && own?.approvedMs) || Number.POSITIVE_INFINITY;
  for (const { signature: _, ...terms } of known.statementsOf(identity.peer).map(parseExclusion)) {
    // An earlier readmission must not undo `amend --without`.
    const isLate = terms.state === 'excluded' ? !carried.has(terms.peer) : terms.number >= approvedMs;
    if (isLate && founders.includes(identity.peer) && !founders.includes(terms.peer))
      carried.take(signExclusion({ ...terms, run: runDigest(runId) }, (bytes) => identity.sign(bytes)));
  }
  return carried;
}
