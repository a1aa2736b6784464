import type { RunConfig } from '@murmuration/base';
import type { DataRead, PeerStatus } from '@murmuration/peer';
import type { Warning } from './warnings.ts';

/** The text of the folder's peer, with its validation split. */
export interface OwnData {
  readonly files: number;
  readonly bytes: number;
  readonly tokens?: number;
  readonly conversations?: number;
  /** Epochs that the peer has trained on it, as a fraction; absent with differential privacy, whose steps sample lots. */
  readonly passes?: number;
}

export function ownDataOf(
  { batch, inner }: RunConfig,
  { files, bytes, tokens, conversations, samples, fromStep }: DataRead,
  status: PeerStatus | undefined,
): OwnData {
  const steps = Math.max(0, (status?.step ?? 0) - fromStep);
  return {
    files,
    bytes,
    ...(tokens > 0 && { tokens }),
    ...(conversations > 0 && { conversations }),
    ...(samples > 0 && !status?.privacy && { passes: (steps * batch * inner.accumulate) / samples }),
  };
}

export const longConversations = (
  { data }: RunConfig,
  { tooLong, conversations }: DataRead,
): readonly Warning[] =>
  tooLong > 0 && data.kind === 'text'
    ? [{ kind: 'long-conversations', count: tooLong, of: conversations, context: data.context }]
    : [];
