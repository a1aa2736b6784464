import { accessSync, constants, statSync } from 'node:fs';
import { FactError } from '@murmuration/base';
import type { PolicyKey, PolicyValues } from '@murmuration/peer';
import { readStore } from '@murmuration/store';

/** A data directory's policy, and whether the peer's settings violate it. */
export interface PolicyReport {
  /** Where the file is, or would be. */
  readonly path: string;
  /** Absent where there is no policy: then nothing is restricted. */
  readonly policy?: {
    readonly values: PolicyValues;
    /** The keys that are set, in file order. */
    readonly rules: readonly { readonly key: PolicyKey; readonly line: number }[];
    readonly hash: string;
    readonly changedMs: number;
    /** Whether the current user can modify the file. */
    readonly isWritable: boolean;
    /** Why the policy rejects the peer's current settings. */
    readonly refusal?: string;
  };
}

function isWritable(path: string): boolean {
  try {
    accessSync(path, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

/** Why the peer that this folder remembers may not run. A folder without a run has none. */
async function refusalOf(directory: string): Promise<string | undefined> {
  const { checkPeerIn, parsePeerConfig, savedConfig } = await import('@murmuration/peer');
  try {
    const [runId, saved] = readStore(directory, (store) => [store.runId, savedConfig(store)] as const);
    if (runId !== undefined)
      checkPeerIn(directory, { runId, config: parsePeerConfig({ directory, ...saved }) });
    return undefined;
  } catch (error) {
    if (!(error instanceof FactError)) throw error;
    return error.code === 'forbidden' ? error.message : undefined;
  }
}

/**
 * Returns a data directory's policy, and whether the peer's settings violate it. Throws `PeerError` `bad-policy` for
 * an invalid file.
 */
export async function policyOf(directory: string): Promise<PolicyReport> {
  const { policyPath, readPolicy } = await import('@murmuration/peer');
  const path = policyPath(directory);
  const policy = readPolicy(directory);
  if (!policy) return { path };
  const { values, hash, lineOf } = policy;
  const rules = (Object.keys(values) as PolicyKey[]).map((key) => ({ key, line: lineOf(key).line }));
  const refusal = await refusalOf(directory);
  return {
    path,
    policy: {
      values,
      rules: rules.sort((a, b) => a.line - b.line),
      hash,
      changedMs: statSync(path).mtimeMs,
      isWritable: isWritable(path),
      ...(refusal !== undefined && { refusal }),
    },
  };
}
