/**
 * A local part has had every noised step, but the budget is charged only when a delta is made of them. So with differential
 * privacy it may leave only while no step is uncharged.
 */
import { join } from 'node:path';
import { decodeRunConfig } from '@murmuration/base';
import { checkpointSteps } from '@murmuration/engine';
import { processUsing, readStore } from '@murmuration/store';
import { PeerError } from '../errors.ts';
import { hasHadPrivacy } from './protected-data.ts';

/** The run's id, if the directory trains a local part with differential privacy. */
async function privateRunIn(directory: string) {
  return readStore(directory, async (store) => {
    const { runId } = store;
    const settings = runId && (await store.getBlob(runId));
    return settings && decodeRunConfig(settings).delta.localFrom && hasHadPrivacy(store) ? runId : undefined;
  });
}

/**
 * Checks that the model may be exported or served. Throws `PeerError` `data-protected` if it has a local part trained
 * with differential privacy.
 */
export async function checkLocalPartMayLeave(directory: string): Promise<void> {
  if (await privateRunIn(directory))
    throw new PeerError(
      `Cannot pass on the model of ${directory}: it trains with --privacy, and its part may contain steps that the privacy ` +
        'budget has not been charged for. Found a part from it (`murmur part found --from`), and use that.',
      { code: 'data-protected', directory },
    );
}

/**
 * Checks that the local part can initialize a new part. Throws `PeerError` `data-protected` if it may contain steps
 * not yet charged to the privacy budget.
 */
export async function checkLocalPartIsCharged(directory: string): Promise<void> {
  const runId = await privateRunIn(directory);
  if (runId && (processUsing(directory) !== undefined || checkpointSteps(join(directory, 'engine'), runId)))
    throw new PeerError(
      `Cannot use the part in ${directory} yet: it trains with --privacy, and may contain steps that the privacy budget has ` +
        'not been charged for. Let its peer finish the run, and stop it.',
      { code: 'data-protected', directory },
    );
}
