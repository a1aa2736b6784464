/**
 * The rules against differencing: two sums that differ by a row, or by a site, reveal it. The data directory records the
 * rows of this run. The privacy ledger records those of all runs on this machine, and outlasts a restore. With
 * differential privacy, the budget bounds what several runs reveal together.
 */
import { type Cid, dataSettingsOf } from '@murmuration/base';
import { SummedData } from '@murmuration/budget';
import { sketchData } from '@murmuration/datasets';
import type { Store } from '@murmuration/store';
import { PeerError } from '../errors.ts';
import { getJson, putJson } from '../json-settings.ts';
import type { PeerConfig } from '../peer-config.ts';
import { ledgerOf } from '../privacy/protected-data.ts';

const setting = 'summed-rows';

export interface FrozenRowsInit {
  readonly runId: Cid;
  readonly config: PeerConfig;
  /** The owner accepts that these data were summed in another run. */
  readonly newCohort?: boolean | undefined;
  readonly store: Pick<Store, 'identity' | 'getSetting' | 'putSetting'>;
  /** Throws if a privacy budget protects the data, and this peer adds no noise. */
  checkData(): Promise<void>;
}

/** Methods throw `PeerError` `data-summed`, and `BudgetError` `disk`. */
export class FrozenRows {
  readonly #init: FrozenRowsInit;
  /** Of the rows that this process loaded first. */
  #digest: string | undefined;
  #record: (() => void) | undefined;

  constructor(init: FrozenRowsInit) {
    this.#init = init;
  }

  /** Whenever an engine has loaded the rows, before it uses them. */
  async check(digest: string): Promise<void> {
    const { runId: run, config, store, newCohort } = this.#init;
    if (digest === this.#digest) return;
    const ledger = new SummedData(ledgerOf(store));
    const { peer } = store.identity;
    const recorded = [getJson<string>(store, setting), ledger.digestIn(run, peer)];
    if ([this.#digest, ...recorded].some((known) => known !== undefined && known !== digest))
      throw new PeerError(
        `Cannot continue secure aggregation: the data in ${config.data.join(', ')} have changed during this run, and two ` +
          'sums would reveal the change. Restore the data and their options, or agree on a new run with all sites.' +
          (config.memorize === undefined
            ? ''
            : ' Switching between --memorize and --no-memorize is such a change.'),
        { code: 'data-summed' },
      );
    const sketch = await sketchData(config.data, dataSettingsOf(config));
    const use = { run, peer, digest, sites: (config.sites ?? []).toSorted(), paths: config.data };
    const isApproved = (newCohort && !config.privacy) || recorded.some(Boolean);
    const checkOtherRuns = (): void => {
      const earlier =
        !isApproved &&
        !config.privacy &&
        ledger.conflictWith(use, (known) => sketch.fileSharing(known) !== undefined);
      if (earlier)
        throw new PeerError(
          `Cannot use secure aggregation on ${config.data.join(', ')}: run ${earlier.run} has summed these or overlapping data ` +
            `(${earlier.paths[0]}) with ${earlier.sites.join() === use.sites.join() ? 'another validation split, and possibly other rows or columns' : 'another list of sites'}. ` +
            "The difference of two sums can reveal a site or a person. If the data's owner accepts that, pass --privacy-new-cohort once.",
          { code: 'data-summed', run: earlier.run },
        );
    };
    checkOtherRuns();
    this.#digest = digest;
    this.#record = () => {
      checkOtherRuns();
      ledger.note(use, sketch.stored);
      putJson(store, setting, digest);
      this.#record = undefined;
    };
    // A restart must not need the option again.
    if (isApproved) this.#record();
  }

  /** Before each answer, and a session's first masked gradient. The rows are recorded durably when it resolves. */
  async approveAnswer(): Promise<void> {
    await this.#init.checkData();
    this.#record?.();
  }
}
