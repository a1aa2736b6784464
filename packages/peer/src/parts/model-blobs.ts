import { type Cid, encodeRunConfig, tokenizerFileOf } from '@murmuration/base';
import type { Trunk } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';
import type { Catalog } from '../keeper/catalog.ts';

/** Returns the CIDs of a trunk's graph, weights and tokenizer. */
export const trunkFilesOf = ({ run: { model, initial, data } }: Trunk): readonly Cid[] =>
  [model.graph, initial.tensors, model.frozen?.tensors, tokenizerFileOf(data)?.file].filter(
    (cid) => cid !== undefined,
  );

/**
 * What a keeper serves: its catalog, and of the data directory's own store the trunk alone. The deltas and snapshots in
 * that store were offered to nobody.
 */
export function modelBlobs(catalog: Catalog, store: Store): Pick<Store, 'openBlob' | 'wholeOf'> {
  const files = new Set(trunkFilesOf(catalog.trunk));
  const settings = encodeRunConfig(catalog.trunk.run);
  function ofTrunk(cid: Cid): ReturnType<Store['wholeOf']> {
    const whole = store.wholeOf(cid);
    return whole && files.has(whole.cid) ? whole : undefined;
  }
  return {
    wholeOf(cid) {
      const whole = catalog.store.wholeOf(cid);
      const isSnapshot =
        whole?.size === Float32Array.BYTES_PER_ELEMENT * catalog.trunk.run.initial.parameters;
      return ofTrunk(cid) ?? (whole && { ...whole, isSnapshot });
    },
    async openBlob(cid) {
      if (cid === catalog.trunk.runId)
        return { size: settings.length, read: async (from, length) => settings.slice(from, from + length) };
      if (ofTrunk(cid)) return store.openBlob(cid);
      const served = await catalog.store.openBlob(cid);
      // Only the writable store removes a damaged file, which a keeper then downloads again.
      if (!served && catalog.store.hasBlob(cid)) await catalog.change((writable) => writable.openBlob(cid));
      return served;
    },
  };
}
