/** Which new runs can have secure aggregation. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { SettingsOf } from '@murmuration/base';
import type { RunModel } from '@murmuration/peer';
import { checkOwnSites } from '@murmuration/peer/internal';
import { problemOfQueries } from '@murmuration/secure';
import type { Request } from '../../create/request.ts';
import { badOption } from '../../errors.ts';
import { peerOf } from '../../operate/peer-of.ts';

const refusal = (reason: string): Error => badOption(`Cannot use secure aggregation: ${reason}`);

/** Throws `RunError` `bad-option`, `PeerError` `bad-sites`. */
export function checkSitesRequest(request: Request, isOfTable: boolean): void {
  const { sites, directory, privacy = null, data = [], role = 'guest', minPeers } = request;
  if (!sites) return;
  if (!isOfTable)
    throw refusal(
      'it supports only tables of numbers and categories. Pass a table with --label and no model, or omit --sites.',
    );
  if (request.askPrivacy)
    throw refusal(
      'its sums are exact, and would void the guarantee of --ask-privacy. Omit that option, or --sites.',
    );
  if (request.strangers || request.quorum === 'byzantine')
    throw refusal(
      'a site can falsify a sum unnoticed, so it does not suit untrusted peers. Omit --strangers and --quorum byzantine, or --sites.',
    );
  if (minPeers !== undefined && minPeers !== sites.length)
    throw refusal(`the run waits for all ${sites.length} sites, not for ${minPeers}. Omit --min-peers.`);
  checkOwnSites(
    { sites, privacy, data, role },
    existsSync(join(directory, 'key')) ? peerOf(directory) : undefined,
  );
}

/** Throws `RunError` `bad-option`. */
export function checkSitesTable({ sites }: Request, { data }: RunModel): void {
  const problem = sites && data.kind === 'table' && problemOfQueries(data as SettingsOf<'table'>);
  if (problem) throw refusal(`${problem}. Declare fewer columns or categories with --schema.`);
}
