import { isStatisticsOnly } from '@murmuration/base';
import type { StateChoice } from '@murmuration/peer';
import { checkSurvivesUpdate, readStore } from '@murmuration/store';
import { RunError } from '../../errors.ts';
import { settingsOf } from '../../run-of.ts';

/** Which model is exported. */
export interface ExportedState extends StateChoice {
  /** Consent to exporting a personal model that lacks the protection of differential privacy or secure aggregation. */
  readonly allowUnprotected?: boolean | undefined;
}

/** Whoever has only created a run expects its first weights. */
async function checkHasTrained(directory: string): Promise<void> {
  const { savedConfig } = await import('@murmuration/peer');
  const isUntrained = readStore(directory, (store) => {
    const { data, trainer, role } = savedConfig(store);
    return Boolean(data?.length || trainer || role) && store.runId !== undefined && !store.lastHeight();
  });
  // A study without training has a better message.
  if (isUntrained && !isStatisticsOnly(await settingsOf(directory)))
    throw new RunError(
      `There is no trained model to export: ${directory} has no certified round. ` +
        'Find the cause with `murmur status`, or pass --round 0 to export the untrained model.',
      { code: 'no-checkpoint' },
    );
}

/** Throws `PeerError` `forbidden`, `no-best`, `data-protected`, and `RunError` `no-checkpoint`. */
export async function checkMayExport(directory: string, path: string, state: ExportedState): Promise<void> {
  const { checkBestMayLeave, checkWay, checkPersonalMayLeave, isDefaultChoice } = await import(
    '@murmuration/peer'
  );
  checkWay(directory, 'export');
  checkSurvivesUpdate(path);
  const { best, personal } = state;
  if (isDefaultChoice(state)) await checkHasTrained(directory);
  if (best) checkBestMayLeave(directory);
  if (personal) await checkPersonalMayLeave(directory, state.allowUnprotected);
}
