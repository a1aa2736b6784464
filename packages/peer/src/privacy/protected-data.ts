/**
 * What a start has to settle about differential privacy before anything is trained: which ledger counts, that protected
 * data are not trained on without noise, and that a restored peer does not spend its budget again.
 */
import { join, resolve } from 'node:path';
import { type DataSettings, dataSettingsOf } from '@murmuration/base';
import {
  clearRestored,
  collectionIds,
  type Declaration,
  declare,
  isInUse,
  isLedgerOf,
  isMarkedRestored,
  markRestored,
  noteProtected,
  type PendingProtection,
  ProtectedContents,
  type ProtectedPath,
  pendingProtection,
  protectionFiles,
  registerPeer,
  unregisterPeer,
} from '@murmuration/budget';
import type { Sketch } from '@murmuration/datasets';
import { dataRevision } from '@murmuration/documents';
import type { Guarantee } from '@murmuration/privacy';
import { openStore, type Store } from '@murmuration/store';
import { removeTree } from '@murmuration/system';
import { PeerError } from '../errors.ts';
import type { PeerEvent } from '../events/peer-event.ts';
import { getJson, putJson } from '../json-settings.ts';
import { type PeerConfig, savedConfig, trainsWith } from '../peer-config.ts';
import { privacyLedger } from './ledger-folder.ts';
import { findProtected, noteContents } from './protected-copies.ts';

const setting = 'privacy';
/** As large as a promise can be. */
const spentMax = 100;

interface Remembered {
  /** The ledger, where the environment chose it: a service has another environment. */
  readonly ledger?: string | undefined;
  readonly registration?: string | undefined;
  /** The paths for which the owner gave `--privacy none`. A stored `privacy: null` alone proves no such choice. */
  readonly waived?: readonly string[] | undefined;
}

const rememberedIn = (store: Pick<Store, 'getSetting'>): Remembered => getJson(store, setting) ?? {};

const ownFolder = (directory: string): string => join(directory, 'engine', 'privacy');

const usualLedger = (): string => privacyLedger({ env: {}, platform: process.platform });

/** The ledger of a data directory: `MURMUR_PRIVACY_LEDGER`, else the one that it used before, else the user's. */
export const ledgerOf = (store: Pick<Store, 'getSetting'>): string =>
  (!process.env.MURMUR_PRIVACY_LEDGER && rememberedIn(store).ledger) || privacyLedger();

/** Throws `PeerError` `spending-unknown` where a service, which lacks `MURMUR_PRIVACY_LEDGER`, would use another ledger. */
export function checkLedgerIsRemembered(directory: string): void {
  if (!process.env.MURMUR_PRIVACY_LEDGER) return;
  using store = openStore({ directory, readOnly: true });
  const [{ privacy }, { ledger = usualLedger() }] = [savedConfig(store), rememberedIn(store)];
  if (privacy && ledger !== privacyLedger())
    throw new PeerError(
      `A service would use the privacy account ${ledger}, not MURMUR_PRIVACY_LEDGER. ` +
        'Start the peer once with that variable set, so that the path is saved.',
      { code: 'spending-unknown', path: ledger },
    );
}

/** Records that a data directory comes from a backup, and may lack what was spent of a privacy budget afterwards. */
export const noteRestored = (directory: string): void => markRestored(ownFolder(directory));

/** Whether a peer's validation losses may be of protected data: they stay in its store after `--privacy none`. */
export const hasHadPrivacy = (store: Store): boolean =>
  Boolean(savedConfig(store).privacy) || collectionIds(ownFolder(store.directory)).length > 0;

function ledgersOf(store: Store): readonly string[] {
  const own = ownFolder(store.directory);
  return [...new Set([privacyLedger(), rememberedIn(store).ledger ?? own, own])];
}

/** Changes whenever `protectedAmong` may find more in the same files. */
export const protectionRevision = (store: Store): Promise<string> =>
  dataRevision(ledgersOf(store).flatMap(protectionFiles));

/** Protected data in these paths, unless the owner gave them with `--privacy none`. Throws `BudgetError` `disk`. */
export function protectedAmong(
  store: Store,
  paths: readonly string[],
  settings: DataSettings,
): Promise<ProtectedPath | undefined> {
  const { waived = [] } = rememberedIn(store);
  const data = paths.filter((path) => !waived.includes(resolve(path)));
  return findProtected(ledgersOf(store), data, settings);
}

export interface ProtectedDataInit extends Declaration {
  readonly config: PeerConfig;
  /** Whether this very start says `privacy: null`. */
  readonly waives: boolean;
  readonly onEvent?: ((event: PeerEvent) => void) | undefined;
}

export class ProtectedData {
  readonly #init: ProtectedDataInit;
  readonly #store: Store;
  readonly #own: string;
  #pending: PendingProtection | undefined;
  #sketch: Sketch['stored'] = {};

  /** Throws `PeerError` `spending-unknown`, `bad-settings`, `BudgetError` `disk`. */
  constructor(init: ProtectedDataInit, store: Store) {
    this.#init = init;
    this.#store = store;
    this.#own = ownFolder(store.directory);
    const { config, newCohort, spent } = init;
    const guarantee = trainsWith(config) ? config.privacy : null;
    const isCohortStray = newCohort && !config.sites;
    if (!guarantee && (isCohortStray || spent !== undefined))
      throw new PeerError(
        `${isCohortStray ? '--privacy-new-cohort' : '--privacy-spent'} applies only to a peer that trains with ` +
          'differential privacy. Add --privacy.',
        { code: 'bad-settings' },
      );
    if (spent !== undefined && !(spent >= 0 && spent <= spentMax))
      throw new PeerError(`--privacy-spent must be an epsilon from 0 to ${spentMax}, got ${spent}.`, {
        code: 'bad-settings',
      });
    if (store.isRestored && isInUse(this.#own)) markRestored(this.#own);
    if (guarantee) this.#protect(guarantee);
  }

  /** The guarantee of the configuration has been replaced, before any engine has started. Throws as the constructor. */
  adopt(guarantee: Guarantee): void {
    this.#pending?.withdraw();
    this.#pending?.withdrawOwn();
    this.#protect(guarantee);
  }

  /** At the start, and for each engine. Throws `PeerError` `data-protected`, `BudgetError` `disk`. */
  async check(): Promise<void> {
    const { config, waives } = this.#init;
    if (trainsWith(config) && config.privacy) {
      this.#noteProtected(config.privacy);
      this.#sketch = await noteContents(
        ledgerOf(this.#store),
        config.data,
        dataSettingsOf(config),
        this.#pending?.folder,
      );
      return;
    }
    if (trainsWith(config) && !waives) await this.#expectUnprotected();
    if (process.env.MURMUR_PRIVACY_LEDGER && rememberedIn(this.#store).registration === undefined)
      this.#change({ ledger: privacyLedger() });
  }

  #noteProtected(guarantee: Guarantee): void {
    for (const folder of [this.#own, this.#pending?.folder ?? ledgerOf(this.#store)])
      noteProtected(folder, this.#init.config.data, guarantee);
  }

  /** An engine has accepted the data, and has not trained yet. If this throws, they stay protected as pending. */
  confirm(): void {
    const [pending, { privacy, data }] = [this.#pending, this.#init.config];
    if (!pending || !privacy) return;
    this.#pending = undefined;
    this.#noteProtected(privacy);
    new ProtectedContents(ledgerOf(this.#store)).keep(data, this.#sketch);
    removeTree(pending.folder);
  }

  /** The start has failed. It has no effect after `confirm`. */
  withdraw(): void {
    try {
      this.#pending?.withdraw();
    } catch {
      // The data stay protected, and the owner sees why the start has failed.
    }
  }

  /** The run does not allow differential privacy, so a start without it is the remedy, and no oversight. */
  withdrawOwn(): void {
    this.#pending?.withdrawOwn();
  }

  /** Called when the settings of this start are stored. */
  remember(): void {
    const { config, waives } = this.#init;
    if (waives) this.#change({ waived: config.data.map((path) => resolve(path)) });
    if (config.privacy && trainsWith(config) && !isMarkedRestored(this.#own)) this.#register();
  }

  #change(change: Remembered): void {
    putJson(this.#store, setting, { ...rememberedIn(this.#store), ...change });
  }

  async #expectUnprotected(): Promise<void> {
    const { config } = this.#init;
    const found = await protectedAmong(this.#store, config.data, dataSettingsOf(config));
    if (!found) return;
    const copy = found.copy === undefined ? '' : ` (${found.copy} has the contents of one of its files)`;
    throw new PeerError(
      `${found.path} is protected by differential privacy${copy}, and this peer would train on it without ` +
        `noise. Add --privacy ${found.privacy}, or --privacy none to train without protection.`,
      { code: 'data-protected', path: found.path },
    );
  }

  #protect(guarantee: Guarantee): void {
    const { config, newCohort, spent } = this.#init;
    const own = this.#own;
    const { ledger: before, registration } = rememberedIn(this.#store);
    if (registration !== undefined && before === ledgerOf(this.#store) && !isInUse(before)) {
      if (isMarkedRestored(own)) this.#change({ ledger: undefined });
      else if (!process.env.MURMUR_PRIVACY_LEDGER)
        throw new PeerError(
          `The privacy account of this peer is missing: ${before}. ` +
            'Mount its disk, or set MURMUR_PRIVACY_LEDGER to another folder.',
          { code: 'spending-unknown', path: before },
        );
    }
    const ledger = ledgerOf(this.#store);
    const { peer } = this.#store.identity;
    if (isMarkedRestored(own) && isLedgerOf(ledger, { peer, own, registration })) clearRestored(own);
    const isUnknown = isMarkedRestored(own) && spent === undefined;
    // Backups of 0.5.0, which did not register, must start as they did.
    if (isUnknown && registration === undefined && collectionIds(own).length > 0) {
      this.#init.onEvent?.({ kind: 'spending-unknown' });
      clearRestored(own);
    } else if (isUnknown)
      throw new PeerError(
        `Cannot determine how much of the privacy budget is spent: ${config.directory} is a restored backup ` +
          `or a copy, and ${ledger} is not the privacy account that the original used. Pass --privacy-spent ` +
          'EPSILON once, with the last ε that `murmur status` showed for the original: 0 if it never trained ' +
          `with --privacy, ${guarantee.epsilon} if you do not know.`,
        { code: 'spending-unknown', path: ledger },
      );
    this.#pending = pendingProtection(ledger, own, [
      resolve(own),
      config.data.map((path) => resolve(path)),
      guarantee,
    ]);
    this.#noteProtected(guarantee);
    declare(own, { newCohort, spent });
    const usual = usualLedger();
    if (ledger !== (before ?? usual)) unregisterPeer(before ?? usual, peer);
    this.#change({ ledger: ledger === usual ? undefined : ledger });
    if (!isMarkedRestored(own)) this.#register();
  }

  #register(): void {
    const { registration } = rememberedIn(this.#store);
    const { peer } = this.#store.identity;
    this.#change({ registration: registerPeer(ledgerOf(this.#store), peer, registration) });
  }
}
