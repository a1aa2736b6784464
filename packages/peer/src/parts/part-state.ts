import { type Cid, decodeRunConfig, type RunConfig } from '@murmuration/base';
import { genesisBlockId, type Trunk } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';
import { Catalog, type PartState } from '../keeper/catalog.ts';
import { type EditionPart, findPart, trunkName } from '../keeper/edition.ts';
import { PartsError } from '../keeper/errors.ts';

/** θ of another part than the directory's own, or of the trunk alone, as a file. */
export interface OfferedState extends Pick<PartState, 'round' | 'block' | 'tensors'> {
  readonly path: string;
  readonly offered: EditionPart | typeof trunkName;
}

/** The run of a data directory, or else the trunk whose parts it keeps. */
export async function runOrTrunkOf(store: Store): Promise<Trunk | undefined> {
  const { runId } = store;
  const settings = runId && (await store.getBlob(runId));
  if (runId) return settings && { run: decodeRunConfig(settings), runId };
  const catalog = Catalog.open(store.directory);
  catalog?.close();
  return catalog?.trunk;
}

function noPartsInWords(directory: string, run: RunConfig | undefined): string {
  if (run?.partOf)
    return `${directory} has the part ${run.name}, but no list of the model's other parts. Start its peer once, or pass the model's link to \`murmur part\`.`;
  if (run?.delta.localFrom)
    return `The run in ${directory} still trains the trunk, and uses this peer's own part. Make a model with parts from it with \`murmur part found --from\`.`;
  return (
    `${directory} does not have a model with parts. Pass the model's link to \`murmur part list\`, or create a model ` +
    'with `murmur part found`.'
  );
}

/** Creates the `no-parts` error for a data directory; `run` is the directory's run, if any. */
export const noParts = (directory: string, run: RunConfig | undefined): PartsError =>
  new PartsError(noPartsInWords(directory, run), { code: 'no-parts', directory });

/**
 * The offered state of a part that the directory has the weights of, or θ₀ for the trunk alone. Nothing for the
 * directory's own part, whose newest round counts. Throws `PartsError`.
 */
export function partState(store: Store, run: RunConfig, wanted: string): OfferedState | undefined {
  if (run.partOf && (wanted === run.name || wanted === store.runId)) return undefined;
  const catalog = run.partOf || !store.runId ? Catalog.open(store.directory) : undefined;
  if (!catalog) throw noParts(store.directory, run);
  try {
    const { tensors } = catalog.trunk.run.initial;
    const genesis: Cid = genesisBlockId(catalog.trunk.runId);
    const part = wanted === trunkName ? undefined : findPart(catalog, wanted);
    const path = part ? catalog.weightsPath(part.state) : store.blobPath(tensors);
    if (path !== undefined)
      return { round: 0, block: genesis, tensors, ...part?.state, path, offered: part ?? trunkName };
    throw new PartsError(
      `${store.directory} does not have the weights of ${wanted}. Download them with \`murmur part list --data FILE\`.`,
      {
        code: 'part-unavailable',
        part: wanted,
      },
    );
  } finally {
    catalog.close();
  }
}
