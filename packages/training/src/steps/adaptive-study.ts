import type { RunConfig } from '@murmuration/base';
import type { TextsReport } from '@murmuration/datasets';

/**
 * Whether a peer's steps grade its passages. A trainer reports no loss by token, a part's
 * targets begin with the prompt, and sites must agree on their loss.
 */
export function studiesAdaptively(
  run: RunConfig,
  documents: TextsReport | undefined,
  hasTrainer: boolean,
): boolean {
  const { passages = 0, conversations = 0 } = documents?.training?.study ?? {};
  return passages > conversations && !hasTrainer && !run.partOf && !run.sites;
}
