/** A tag for generative replay needs the owner's own choice. A `memorize: false` that was saved without a question is none. */
import type { Store } from '@murmuration/store';
import { getJson, putJson } from '../json-settings.ts';
import { recordedChoices } from './past-choices.ts';

const setting = 'tag-consent';

export const allowTag = (store: Pick<Store, 'putSetting'>): void => putJson(store, setting, true);

export const allowsTag = (store: Pick<Store, 'getSetting'>): boolean =>
  getJson(store, setting) === true && recordedChoices(store)?.withdrawn === undefined;
