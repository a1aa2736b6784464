/** What a policy could refuse, for a site whose policy does not decide it. */
import { runDigest } from '@murmuration/base';
import { familyOf, nextQuery, SecureSums, summedDataOf } from '@murmuration/secure';
import { type Store, verifySignature } from '@murmuration/store';
import { smallSitePatients } from '../defaults.ts';
import { PeerError } from '../errors.ts';
import type { Policy } from '../policy/policy.ts';
import type { RunScope } from '../running/attachment.ts';
import { storedTranscripts } from './stored-transcripts.ts';

function awaitsUncheckedRegression({ run, runId }: RunScope, store: Store): boolean {
  const { sites, study } = run;
  const data = summedDataOf(run);
  if (!sites || study || data?.kind !== 'table' || !familyOf(data)) return false;
  const stored = new SecureSums({ run: runDigest(runId), sites, verify: verifySignature }, undefined);
  for (const transcript of storedTranscripts(store)) stored.takeTranscript(transcript);
  return nextQuery(data, stored.sums) !== undefined;
}

/** Throws `PeerError` `bad-settings` where the run's sums could reveal a patient. */
export function siteWarnings(
  size: number,
  policy: Policy | undefined,
  scope: RunScope,
  store: Store,
): readonly string[] {
  const warnings: string[] = [];
  if (size < smallSitePatients && policy?.values.min_patients === undefined)
    warnings.push(
      `This site has fewer than ${smallSitePatients} patients or samples (${size}). It hides little of the other sites' figures, ` +
        'and they can together learn much about each of its patients. Set min_patients in policy.toml to decide on a minimum.',
    );
  if (awaitsUncheckedRegression(scope, store))
    throw new PeerError(
      "This run is from murmur 0.7.0, so its regression's terms are checked only one by one, and overlapping columns can " +
        "reveal a patient's row. Ask the founder to update and create a new run.",
      { code: 'bad-settings' },
    );
  return warnings;
}
