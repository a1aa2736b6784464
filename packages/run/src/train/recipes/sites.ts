/** Which new runs can have secure aggregation. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { SettingsOf } from '@murmuration/base';
import { maskedParametersMax, maskedTraffic } from '@murmuration/base/internal';
import { type RunModel, sizesOfModel } from '@murmuration/peer';
import { checkOwnSites } from '@murmuration/peer/internal';
import { problemOfQueries } from '@murmuration/secure';
import type { Request } from '../../create/request.ts';
import { badOption } from '../../errors.ts';
import { peerOf } from '../../operate/peer-of.ts';

const refusal = (reason: string): Error => badOption(`Cannot use secure aggregation: ${reason}`);

/** Throws `RunError` `bad-option`, `PeerError` `bad-sites`. */
export function checkSitesRequest(request: Request): void {
  const { sites, directory, trainer = null, data = [], role = 'guest', minPeers } = request;
  if (!sites) return;
  if (minPeers !== undefined && minPeers !== sites.length)
    throw refusal(`the run waits for all ${sites.length} sites, not for ${minPeers}. Omit --min-peers.`);
  checkOwnSites(
    { sites, trainer, patience: request.patience ?? null, data, role },
    existsSync(join(directory, 'key')) ? peerOf(directory) : undefined,
  );
}

const whole = (count: number): string => Math.round(count).toLocaleString('en-US');

/** Throws `RunError` `bad-option`. */
export function checkSitesModel({ sites, askPrivacy, model: pretrained }: Request, model: RunModel): void {
  if (!sites) return;
  const { parameters } = sizesOfModel(model);
  const { site, relay } = maskedTraffic(parameters, sites.length);
  if (parameters > maskedParametersMax)
    throw refusal(
      `the model has ${whole(parameters)} trainable parameters, and the limit is ${whole(maskedParametersMax)}. ` +
        `In every step each site would download ${whole(site / 1e6)} MB, and a relaying coordinator would upload ${whole(relay / 1e6)} MB. ` +
        (pretrained
          ? 'Choose a smaller model, or train less of it, as with --train lora:r=4.'
          : 'Choose a smaller model; for a table, declare fewer columns or categories.'),
    );
  const { data } = model;
  const problem = !askPrivacy && data.kind === 'table' && problemOfQueries(data as SettingsOf<'table'>);
  if (problem) throw refusal(`${problem}. Declare fewer columns or categories with --schema.`);
}
