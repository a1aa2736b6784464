/** R154: Which peers hand their vote over when they stop, and take that of others. */
import type { RunConfig } from '@murmuration/base';
import type { Store } from '@murmuration/store';
import { getJson, putJson } from '../json-settings.ts';

/** A peer that began with 0.8.0 or earlier lacks it, and keeps its vote. */
const setting = 'hands-over';

export const enableHandOver = (store: Pick<Store, 'putSetting'>): void => putJson(store, setting, true);

export const mayHandOver = (store: Pick<Store, 'getSetting'>): boolean => getJson(store, setting) === true;

/** A round of a study needs every site, and a pool's members are its hosts. */
export const hasHandOvers = ({ trusted, sites, pools }: RunConfig): boolean =>
  Boolean(trusted?.alwaysOn) && !sites && !pools;
