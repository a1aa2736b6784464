import { type DataSettings, dataSettingsOf, withHint } from '@murmuration/base';
import { type ProtectedPath, protectedPathIn } from '@murmuration/budget';
import type { PeerConfigInput } from '../peer-config.ts';
import { readPolicy } from '../policy/policy.ts';
import { privacyLedger } from './ledger-folder.ts';
import { findProtected } from './protected-copies.ts';

/** Why a new peer in `directory` may disclose nothing of its own data without noise, if its policy is the reason. */
export function whyPolicyProtects(directory: string): string | undefined {
  const policy = readPolicy(directory);
  const { privacy, ways } = policy?.values ?? {};
  if (privacy) return `${policy?.path} requires differential privacy`;
  return ways && !ways.includes('train') ? `${policy?.path} does not allow training` : undefined;
}

const inWords = (found: ProtectedPath | undefined): string | undefined =>
  found && `${found.copy ?? found.path} is protected by differential privacy`;

/**
 * Explains why files are protected, if a peer on this machine has trained on them with differential privacy; otherwise
 * `undefined`.
 */
export function whyBudgetProtects(paths: readonly string[]): string | undefined {
  return inWords(protectedPathIn(privacyLedger(), paths));
}

/** As `whyBudgetProtects`, and also for such data in another format or layout. */
export async function whyDataAreProtected(
  paths: readonly string[],
  settings?: DataSettings,
): Promise<string | undefined> {
  return inWords(await findProtected([privacyLedger()], paths, settings));
}

/** For a dry run, which opens no privacy budget. */
export async function protectionWarnings(config: PeerConfigInput): Promise<readonly string[]> {
  const { data, privacy, role } = config;
  if (!data || privacy === null || role === 'observer') return [];
  const reason = await whyDataAreProtected(data, dataSettingsOf(config));
  if (!reason) return [];
  return [
    privacy
      ? withHint(
          `${reason}, so its privacy budget may be spent.`,
          'Check `murmur status` of the peer that trained on it.',
        )
      : withHint(
          `${reason}, so the peer will refuse to train on it without differential privacy.`,
          'Pass --privacy.',
        ),
  ];
}
