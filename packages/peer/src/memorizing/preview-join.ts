import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  type Cid,
  dataSettingsOf,
  fineTunesText,
  type RunConfig,
  second,
  splitSeedOf,
  withHint,
} from '@murmuration/base';
import { checkTexts, noValidation } from '@murmuration/datasets';
import { readModel } from '@murmuration/graph';
import { createNetwork, type OnSend } from '@murmuration/network';
import { explainRecipe, type RecipeValue, recipeOf, recipeWarnings, withoutUnset } from '@murmuration/recipe';
import { existingStore, openStore, processUsing, type Store } from '@murmuration/store';
import { removeTree } from '@murmuration/system';
import { factsOf } from '@murmuration/training';
import { checkCombination } from '../check-combination.ts';
import { Admission } from '../connecting/admission.ts';
import { rendezvousOf } from '../connecting/rendezvous.ts';
import { visitorComponents } from '../connecting/try-network.ts';
import { previewBytesMax, previewSilenceMs } from '../defaults.ts';
import { PeerError } from '../errors.ts';
import { baseModelOf } from '../fetching/base-model-name.ts';
import { fetchHasEnded } from '../fetching/fetch-end.ts';
import { fetchGraph, fetchSettings, fetchTokenizer } from '../fetching/fetch-run.ts';
import { checkPatterns, settledPatterns } from '../files/saved-patterns.ts';
import type { PeerInit } from '../peer.ts';
import { given, type PeerConfig, parsePeerConfig, savedConfig, trainsWith } from '../peer-config.ts';
import { adoptedPrivacy, checkAskedPrivacy } from '../privacy/asked-privacy.ts';
import { protectionWarnings } from '../privacy/why-protected.ts';
import { checkRunPlan } from '../sums/plan-approval.ts';
import { lapsedConsent } from './past-choices.ts';
import { checkMemorize, type DataReview, reviewInRun, tokenizerIn } from './review.ts';

/** What `join` would do with the data. */
export interface JoinPlan {
  readonly run: RunConfig;
  readonly review: DataReview;
  /** The pretrained model, as the founder's graph names it; absent in a run from scratch. */
  readonly baseModel?: string | undefined;
  /** Whether a peer's ledger has the run's last round. Nothing of it is verified. */
  readonly hasEnded?: boolean;
  /** The choice of the request, or else the saved one. */
  readonly memorize?: boolean | undefined;
  /** The requested differential privacy guarantee, or else the saved one, or else the one that the run requires. */
  readonly privacy?: PeerConfig['privacy'];
  /** The values that would apply to this peer, by the keys of `set`. */
  readonly recipe?: Readonly<Record<string, RecipeValue>>;
  /** Columns that are not learned, and data that differential privacy protects already. */
  readonly warnings?: readonly string[];
}

interface PreviewInit extends PeerInit {
  readonly runId: Cid;
  readonly signal?: AbortSignal | undefined;
  readonly onSend?: OnSend | undefined;
}

async function visit(
  init: PreviewInit,
  config: PeerConfig,
  seed: Uint8Array,
  store: Store,
): Promise<{ readonly run: RunConfig; readonly graph: Uint8Array; readonly hasEnded: boolean }> {
  const { runId, amended = runId, secret, onSend } = init;
  const admission = new Admission({ allow: config.allow, store, onEvent: () => undefined });
  const route = { ...rendezvousOf(config), rendezvousServe: undefined, mdns: config.mdns };
  const network = await createNetwork(
    { ...route, runId, seed, secret, listen: [], isVisitor: true, mapPort: false, dht: 'client' },
    { ...visitorComponents, admits: (peer) => admission.admits(peer), ...(onSend && { onSend }) },
  );
  const silence = new AbortController();
  const timer = setTimeout(() => silence.abort(), previewSilenceMs);
  const signal = AbortSignal.any([silence.signal, init.signal ?? silence.signal]);
  const components = { store, network, onWait: () => timer.refresh(), onProgress: () => timer.refresh() };
  try {
    const run = await fetchSettings(amended, components, signal);
    await fetchTokenizer(run, components, signal);
    const graph = await fetchGraph(run, components, signal);
    return { run, graph, hasEnded: await fetchHasEnded(run, network, signal) };
  } catch (error) {
    if (!silence.signal.aborted) throw error;
    throw new PeerError(
      withHint(
        `Cannot fetch the run's settings: no peer answered for ${previewSilenceMs / second} s. Ask the founder to start its peer.`,
        'Pass the link to `murmur doctor`.',
      ),
      { code: 'unreachable' },
    );
  } finally {
    clearTimeout(timer);
    await network.stop();
  }
}

/** Warns and throws as an engine would. Only fine-tuning is known to need conversations that fit the context. */
async function checkData(
  config: PeerConfig,
  run: RunConfig,
  runId: Cid,
  store: Store,
): Promise<readonly string[]> {
  const { data } = run;
  if (data.kind !== 'text' || !trainsWith(config)) return [];
  const files = { ...dataSettingsOf(config), paths: config.data, unit: config.privacy?.unit };
  // A beginning may have too few privacy units.
  const bytesMax = config.privacy ? undefined : previewBytesMax;
  const report = await checkTexts(
    { ...files, tokenizer: tokenizerIn(store, data), bytesMax },
    fineTunesText(run)
      ? { runId, splitSeed: splitSeedOf({ run, runId }), data, graph: undefined }
      : undefined,
  );
  return report.warnings ?? [];
}

export async function previewJoin(init: PreviewInit): Promise<JoinPlan> {
  const own = existingStore(init.config.directory, init.runId);
  const directory = join(tmpdir(), `murmur-plan-${crypto.randomUUID()}`);
  let store: Store | undefined;
  try {
    store = openStore({ directory });
    const saved = own && savedConfig(own);
    const config = parsePeerConfig({
      ...saved,
      ...given(init.config),
      ...lapsedConsent(init.config, saved),
      ...settledPatterns(init.config, saved),
      set: withoutUnset({ ...saved?.set, ...init.config.set }),
    });
    checkMemorize({ ...config, memorize: init.config.memorize });
    // An allowlist admits only the directory's key, but its running peer must not meet a copy.
    const { seed } = (own && processUsing(own.directory) === undefined ? own : store).identity;
    const secret = init.secret ?? own?.runSecret;
    const { run, graph, hasEnded } = await visit({ ...init, secret }, config, seed, store);
    config.privacy = adoptedPrivacy(run, config, init.config.privacy) ?? config.privacy;
    checkAskedPrivacy(run, config);
    checkCombination(config, run);
    checkRunPlan(run, config);
    checkPatterns(run.data.kind, config);
    const warnings = init.config.data
      ? [
          ...(await checkData(config, run, init.runId, store)),
          ...(await protectionWarnings({ ...config, privacy: config.privacy ?? init.config.privacy })),
        ]
      : [];
    const { memorize, privacy } = config;
    const review = await reviewInRun(config, run, store, secret);
    const unchosen = memorize === undefined && fineTunesText(run) && { memorize: false };
    const [owner, ofGraph] = [
      { ...config, ...unchosen, self: own?.identity.peer },
      factsOf(readModel(graph)),
    ];
    const study = recipeOf(run, owner, ofGraph).loss.studyMaterial ? review.study : undefined;
    const facts = { ...ofGraph, study };
    warnings.push(...recipeWarnings(run, owner, facts));
    return {
      run,
      review,
      baseModel: baseModelOf(run, graph),
      hasEnded,
      memorize,
      privacy,
      recipe: explainRecipe(run, owner, facts),
      warnings: warnings.filter((text) => !study || text !== noValidation),
    };
  } finally {
    own?.close();
    store?.close();
    removeTree(directory);
  }
}
