import { getJson, putJson } from '../json-settings.ts';
import type { Catalog } from '../keeper/catalog.ts';
import type { ModelNodeInit } from './model-node.ts';

type KeeperOptions = Pick<ModelNodeInit, 'listen' | 'announce' | 'nickname'> & {
  readonly mdns?: boolean | undefined;
  readonly rendezvous?: boolean | undefined;
  /** Run ids of the parts to keep; `null`: all. */
  readonly kept?: readonly string[] | null | undefined;
};

const setting = 'keeper-options';

/** Saves the options that are given, and returns them with those of earlier starts. */
export function rememberKeeperOptions(catalog: Catalog, given: KeeperOptions): Promise<KeeperOptions> {
  return catalog.change((store) => {
    const saved = savedKeeperOptions(catalog);
    const {
      listen = saved.listen,
      announce = saved.announce,
      nickname = saved.nickname,
      mdns = saved.mdns,
      rendezvous = saved.rendezvous,
      kept = saved.kept,
    } = given;
    const options = { listen, announce, nickname, mdns, rendezvous, kept };
    putJson(store, setting, options);
    return options;
  });
}

/** The options that `rememberKeeperOptions` has saved. */
export const savedKeeperOptions = ({ store }: Catalog): KeeperOptions => getJson(store, setting) ?? {};
