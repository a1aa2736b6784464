import type { StateChoice } from '@murmuration/peer';
import { checkSurvivesUpdate } from '@murmuration/store/internal';

/** Which model is exported. */
export interface ExportedState extends StateChoice {
  /** Consent to exporting a personal model that lacks the protection of differential privacy or secure aggregation. */
  readonly allowUnprotected?: boolean | undefined;
}

/** Throws `PeerError` `forbidden`, `no-best`, `data-protected`. */
export async function checkMayExport(directory: string, path: string, state: ExportedState): Promise<void> {
  const { checkBestMayLeave, checkWay } = await import('@murmuration/peer');
  const { checkPersonalMayLeave } = await import('@murmuration/peer/internal');
  checkWay(directory, 'export');
  checkSurvivesUpdate(path);
  if (state.best) checkBestMayLeave(directory);
  if (state.personal) await checkPersonalMayLeave(directory, state.allowUnprotected);
}
