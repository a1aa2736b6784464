import type { PeerId, RunConfig } from '@murmuration/base';
import { createReplica, type Replica, type Role } from '@murmuration/protocol';
import { hashBytes, verifySignature } from '@murmuration/store';
import { restartOf } from '../ledger/ledger-base.ts';
import { type PeerConfig, trainsWith } from '../peer-config.ts';
import type { EngineScope } from '../running/engine-attachment.ts';
import { hasHandOvers } from './hand-over.ts';
import { loggedReplica } from './logged.ts';

/**
 * R150: Whether this peer asks for a seat as an always-on peer. Sites that start together (`minPeers`) outlast a failure of
 * their coordinator, so it is not one by default. Scores and evaluation results come with the deltas of voters.
 */
function isAlwaysOn(
  run: RunConfig,
  self: PeerId,
  config: Pick<PeerConfig, 'alwaysOn' | 'data' | 'role'>,
): boolean {
  const observes = !trainsWith(config);
  if (!run.trusted?.alwaysOn || (observes && (run.scores || run.evaluation))) return false;
  return config.alwaysOn ?? (observes && run.founders.includes(self) && !run.trusted.minPeers);
}

function replicaRoleOf({ run, role, config, isVolunteer }: EngineScope): Role {
  if (isVolunteer) return 'observer';
  // An observer that has been always on may still have a seat.
  return run.trusted?.alwaysOn && role === 'observer' && config.alwaysOn !== undefined ? 'guest' : role;
}

/** A replica whose ledger begins at `baseHeight`, early enough for the engine's checkpoint. */
export function openReplica(scope: EngineScope): { readonly replica: Replica; readonly baseHeight: number } {
  const { run, runId, self, config, state, store, clock } = scope;
  const { base, height } = restartOf(
    store,
    { run, runId },
    { applied: state.head, undoable: state.undoable },
  );
  const alwaysOn = isAlwaysOn(run, self, config);
  const turns = { handsOver: scope.handsOver && hasHandOvers(run), endsWithRun: !scope.serves };
  const replica = createReplica(
    {
      run,
      runId,
      self,
      role: replicaRoleOf(scope),
      alwaysOn,
      ...turns,
      wallMs: clock.wallMs(),
      ...(base && { base }),
    },
    {
      hash: hashBytes,
      sign: (bytes) => store.identity.sign(bytes),
      voteKey: store.voteKey,
      verify: verifySignature,
    },
  );
  return { replica: loggedReplica(replica), baseHeight: height };
}
