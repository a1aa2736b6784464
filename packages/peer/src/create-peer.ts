import { type Cid, patternsOf, runDigest } from '@murmuration/base';
import { parseAddress } from '@murmuration/network';
import { withoutUnset } from '@murmuration/recipe';
import { existingStore, openStore, type Store } from '@murmuration/store';
import { loadRuntime } from '@murmuration/training';
import { hasAmendedSecret, hasRun, linkedRun, pinLinkedRun } from './amendment/linked-run.ts';
import { checkTrainer } from './check-trainer.ts';
import { isPort } from './connecting/listen-addresses.ts';
import { declinesRendezvous } from './connecting/rendezvous.ts';
import { invitationSetting } from './connecting/stored-invitation.ts';
import { discardUnsent } from './engine-init.ts';
import { PeerError } from './errors.ts';
import { pinCheckpoint } from './fetching/fetch-checkpoint.ts';
import { checkLeftOut } from './files/left-out-files.ts';
import { keepColumns, saveColumnsEarly } from './files/saved-columns.ts';
import { settledPatterns, stricterPatterns } from './files/saved-patterns.ts';
import { putJson } from './json-settings.ts';
import { lapsedConsent } from './memorizing/past-choices.ts';
import { checkMemorize } from './memorizing/review.ts';
import { allowTag } from './memorizing/tag-consent.ts';
import type { Peer, PeerComponents, PeerInit } from './peer.ts';
import {
  configSetting,
  given,
  type PeerConfigInput,
  parsePeerConfig,
  saveConfig,
  savedConfig,
  takesJobs,
  trainsWith,
} from './peer-config.ts';
import { checkHostData } from './pool/check-pool.ts';
import { currentPorts } from './ports.ts';
import { adoptedPrivacy } from './privacy/asked-privacy.ts';
import { ProtectedData } from './privacy/protected-data.ts';
import { RunningPeer } from './running-peer.ts';
import { loggedCalls } from './session/logged.ts';
import { checkOwnSites } from './sums/check-sites.ts';
import { readPlan } from './sums/plan-file.ts';
import { excludeSkipped } from './upgrade/skipped-files.ts';
import { upgrade } from './upgrade/upgrade.ts';

/** Starts a peer and resolves once it listens; events report all later progress. */
export async function createPeer(init: PeerInit, components: PeerComponents = {}): Promise<Peer> {
  const { directory } = parsePeerConfig(init.config);
  const { saved, runId: known } = earlierLife(directory, init.runId);
  // The store records the retention.
  const { retention, ...settled } = {
    ...saved,
    ...given(init.config),
    ...lapsedConsent(init.config, saved),
    ...settledPatterns(init.config, saved),
  };
  const set = withoutUnset({ ...saved.set, ...init.config.set });
  settled.set &&= Object.keys(set).length > 0 ? set : undefined;
  settled.plan &&= readPlan(settled.plan);
  const hasNewSites = Boolean(settled.sites) && !saved.sites;
  // Saved, or a later command without the proxy or `--privacy` would contact the DHT.
  if (declinesRendezvous({ ...parsePeerConfig(settled), hasNewSites })) settled.rendezvous = false;
  const config = parsePeerConfig(settled);
  const addresses = [...config.listen, ...config.announce, ...config.bootstrap];
  for (const address of addresses) if (!isPort(address)) parseAddress(address);
  const runId = init.runId ?? known;
  if (!runId)
    throw new PeerError(
      `${directory} does not belong to a run yet. Join a run with its link, or create one.`,
      { code: 'no-run', directory },
    );
  checkHostData(config);
  if (!trainsWith(config) && config.role !== 'observer')
    throw new PeerError(
      'This peer has no training data. Pass --data, or --observer to follow the run without training. For your own training job, pass --trainer attach:FOLDER.',
      { code: 'bad-settings' },
    );
  if (typeof config.patience === 'number' && !trainsWith(config))
    throw new PeerError(
      "patience: early stopping needs a peer that trains, because it uses the peer's validation split.",
      { code: 'bad-settings' },
    );
  checkTrainer(config);
  checkMemorize({ ...config, memorize: init.config.memorize });
  runDigest(runId);
  // Before others hear of a peer that could do nothing.
  if (trainsWith(config) && !takesJobs(config)) await loadRuntime();
  const opened = openStore({
    directory,
    blobBytesMax: config.archive ? Number.POSITIVE_INFINITY : config.blobBytesMax,
  });
  const store = loggedCalls(opened, 'peer:store', /^(put|forget|adopt|renew)/);
  const save = (change: Partial<PeerConfigInput>): void => saveConfig(store, change);
  let peer: RunningPeer | undefined;
  let withdraw: (() => void) | undefined;
  try {
    upgrade(store);
    checkOwnSites(config, store.identity.peer);
    const { privacyNewCohort: newCohort, privacySpent: spent } = init;
    const protectedData = new ProtectedData(
      { config, waives: init.config.privacy === null, newCohort, spent, onEvent: components.onEvent },
      store,
    );
    // Even if this start fails. But consent for new data must not apply to the saved data.
    if (config.memorize === false || (config.memorize && !saved.data?.length))
      save({ memorize: config.memorize });
    if (init.config.set) save({ set: config.set });
    if (init.config.exclude ?? init.config.include) save(stricterPatterns(config, saved));
    else if (config.exclude) save({ exclude: config.exclude });
    await saveColumnsEarly(store, config);
    const checkFiles = (isConfirmed = false): void => {
      if (trainsWith(config)) checkLeftOut(store, { ...config, saved }, isConfirmed);
    };
    // Also before each engine: a missing path may return while the peer runs.
    const keepSkippedOut = async (isConfirmed = false): Promise<void> => {
      const skipped = trainsWith(config) ? await excludeSkipped(store, config, isConfirmed, components) : [];
      config.exclude = settled.exclude = patternsOf({ exclude: skipped }, config).exclude;
    };
    checkFiles(init.confirmData);
    await keepSkippedOut(init.confirmData);
    if (init.discardUnsent) discardUnsent(store);
    withdraw = () => protectedData.withdraw();
    await protectedData.check();
    if (retention) store.putRetention(retention);
    if (config.archive) save({ archive: true });
    const link = usableLink(store, runId, init);
    const isNew = !saved.data?.length && (trainsWith(config) || !store.lastHeight());
    if (init.config.memorize !== undefined) allowTag(store);
    peer = new RunningPeer({
      ports: currentPorts(),
      runId: store.lineage()[0]?.runId ?? runId,
      wantedRunId: link.amended ?? linkedRun(store) ?? store.runId ?? runId,
      linkedRun: () => linkedRun(store),
      config,
      newCohort,
      fork: init.fork,
      serves: init.serves ?? config.alwaysOn ?? false,
      handsOver: init.handsOver === true,
      hasNewSets: init.config.evaluate !== undefined,
      privacyBefore: saved.privacy ?? null,
      limits: init.limits,
      secret: link.secret ?? store.runSecret,
      store,
      onSend: components.onSend,
      onReview: isNew ? components.onReview : undefined,
      choose(memorize) {
        config.memorize = settled.memorize = memorize;
        save({ memorize });
      },
      enter() {
        enterRun(store, runId, link);
        // A peer that is killed before its settings have proved to work must not come back open to everybody.
        const { allow, listen, announce, tls, mdns, role, rendezvousNodes, rendezvousServe } = init.config;
        save(
          given({ listen, announce, tls, rendezvous: settled.rendezvous, rendezvousNodes, rendezvousServe }),
        );
        if (allow) save({ allow });
        if (role === 'observer' && config.data.length === 0) save({ role });
        if (mdns === false) save({ mdns });
      },
      adoptPrivacy(run) {
        const guarantee = adoptedPrivacy(run, config, init.config.privacy);
        if (!guarantee) return;
        config.privacy = settled.privacy = guarantee;
        protectedData.adopt(guarantee);
      },
      checkData: () => keepSkippedOut().then(() => protectedData.check()),
      checkFiles,
      promise: () => save({ privacy: config.privacy }),
      onPrivacyRuledOut: () => protectedData.withdrawOwn(),
      withdraw: () => save({ privacy: saved.privacy, privacyUnits: saved.privacyUnits }),
      remember() {
        keepColumns(store, config);
        putJson(store, configSetting, settled);
        protectedData.remember();
      },
    });
    peer.on((event) => event.kind === 'opened' && !event.isReading && protectedData.confirm());
    peer.finished.catch(withdraw);
    if (components.onEvent) peer.on((event) => components.onEvent?.(event));
    await peer.start();
    // Whoever joins while nobody answers is still to find the run after a restart.
    if (init.config.bootstrap) save({ bootstrap: init.config.bootstrap });
    return peer;
  } catch (error) {
    withdraw?.();
    if (peer) await peer.stop().catch(() => undefined);
    else store.close();
    throw error;
  }
}

type Link = Pick<PeerInit, 'amended' | 'invitation' | 'secret' | 'checkpoint'>;

/** A link from before an amendment still starts the peer, but what it says of that run has lapsed. */
function usableLink(store: Store, runId: Cid, link: Link): Link {
  const named = link.amended ?? runId;
  if (!hasRun(store, named)) return link;
  const secret = hasAmendedSecret(store) ? undefined : link.secret;
  return named === store.runId ? { ...link, secret } : { secret };
}

/** Makes a folder the run's, with what a link says. */
function enterRun(store: Store, runId: Cid, { amended, invitation, secret, checkpoint }: Link): void {
  if (amended || secret) pinLinkedRun(store, amended);
  if (secret) store.putRunSecret(secret);
  store.atomically(() => {
    store.bindRun(runId);
    if (invitation) store.putSetting(invitationSetting, invitation);
    if (checkpoint) pinCheckpoint(store, checkpoint);
  });
}

/**
 * The run of a folder, and its settings: those that are not given count on as they were the last time, and are kept
 * once they have proved to work. Throws `StoreError` `other-run` for a folder of another run than the wanted one.
 */
function earlierLife(
  directory: string,
  wanted: Cid | undefined,
): { readonly saved: Partial<PeerConfigInput>; readonly runId?: Cid | undefined } {
  using store = wanted ? existingStore(directory, wanted) : openStore({ directory, readOnly: true });
  return store ? { saved: savedConfig(store), runId: store.runId } : { saved: {} };
}
