import { protectedPathIn } from '@murmuration/budget';
import { readPolicy } from '../policy/policy.ts';
import { privacyLedger } from './ledger-folder.ts';

/** Why a new peer in `directory` may disclose nothing of its own data without noise, if its policy is the reason. */
export function whyPolicyProtects(directory: string): string | undefined {
  const policy = readPolicy(directory);
  const { privacy, ways } = policy?.values ?? {};
  if (privacy) return `${policy?.path} requires differential privacy`;
  return ways && !ways.includes('train') ? `${policy?.path} does not allow training` : undefined;
}

/** The same for files that some peer on this machine has trained on with differential privacy. */
export function whyBudgetProtects(paths: readonly string[]): string | undefined {
  const found = protectedPathIn(privacyLedger(), paths);
  return found && `${found.copy ?? found.path} is protected by differential privacy`;
}
