/** Why a peer has not followed an amendment, for its owner. */
import type { Cid } from '@murmuration/base';

export interface PendingAmendment {
  /**
   * `signatures`: of further founders' peers; only then does the peer stay in its run. `consent`: `murmur amend --accept`. `link`:
   * one with the new secret. `choice`: the link of one of two successors. `policy`: a change of policy.toml.
   */
  readonly needs: 'signatures' | 'consent' | 'link' | 'choice' | 'policy';
  readonly successors: readonly Cid[];
  /** What the policy forbids, or what would be lost. */
  readonly problem?: string;
}
