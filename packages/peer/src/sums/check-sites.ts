/** A peer's figures enter a sum only with the sites that its owner has listed. */
import type { PeerId, RunConfig } from '@murmuration/base';
import { conflictIn } from '@murmuration/base';
import { problemOfSites } from '@murmuration/secure';
import { readPeerList } from '../connecting/allow-list.ts';
import { PeerError } from '../errors.ts';
import { type PeerConfig, trainsWith } from '../peer-config.ts';
import { checkPlan } from './plan-file.ts';

type SiteConfig = Pick<PeerConfig, 'sites' | 'plan' | 'trainer' | 'patience' | 'data' | 'role'>;

const refusal = (reason: string): PeerError =>
  new PeerError(`Cannot use secure aggregation: ${reason}`, { code: 'bad-sites' });

/** The file of `--sites`. Throws `PeerError` `bad-settings`. */
export const readSites = (path: string): PeerId[] => readPeerList(path, 'the list of sites');

/** What needs no run. `self` is absent where the peer has no key yet. Throws `PeerError` `bad-sites`. */
export function checkOwnSites(config: SiteConfig, self: PeerId | undefined): void {
  const { sites, trainer, patience } = config;
  if (config.plan && !sites)
    throw refusal('--plan needs the list of the sites that compute it. Pass --sites FILE, or omit --plan.');
  if (config.plan) checkPlan(config.plan);
  if (!sites) return;
  const problem = problemOfSites(sites);
  if (problem) throw refusal(`${problem}. Correct the list in --sites.`);
  const conflict = conflictIn({ secure: sites, trainer, patience });
  if (conflict) throw new PeerError(conflict.message, { code: 'bad-sites' });
  if (trainsWith(config) && !(self && sites.includes(self)))
    throw refusal(
      `this peer has data, but --sites does not list its id${self ? `, ${self}` : ''}. Pass the --store for which ` +
        '`murmur id` printed a listed id, or --observer to take part without data.',
    );
}

/** Throws `PeerError` `bad-sites`. */
export function checkRunSites(
  { sites, privacy }: Pick<RunConfig, 'sites' | 'privacy'>,
  config: SiteConfig & Pick<PeerConfig, 'privacy'>,
): void {
  if (sites && config.privacy && trainsWith(config) && !privacy?.asked)
    throw refusal(
      "this run's sums have no noise, and would void the guarantee of --privacy. Ask its founder for a run with " +
        '--sites and --privacy, or take part without a guarantee: --privacy none.',
    );
  if (!config.sites) {
    if (!sites || !trainsWith(config)) return;
    throw refusal(
      `this run adds up the gradients of ${sites.length} sites, and this peer has no list of them. Get each site's id ` +
        'from that site directly, not from the coordinator, and pass them with --sites FILE.',
    );
  }
  if (!sites)
    throw refusal(
      'this run was created without --sites, so nothing in it is masked. Ask its founder for a run with --sites, or omit the option.',
    );
  const [ours, theirs] = [new Set(config.sites), new Set<string>(sites)];
  const differences = [
    ...[...theirs.difference(ours)].map((site) => `only the run lists ${site}`),
    ...[...ours.difference(theirs)].map((site) => `only --sites lists ${site}`),
  ];
  if (differences.length > 0)
    throw refusal(
      `the run has another list of sites (${differences.join('; ')}). Invented sites could unmask this one. ` +
        'Check the ids with the other sites directly, then correct the file or ask for a new run.',
    );
}
