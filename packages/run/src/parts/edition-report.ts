/** An edition as people see it: its parts, who keeps them, and what the whole weighs. */
import { type Cid, frozenBytes, type PeerId } from '@murmuration/base';
import {
  Catalog,
  editionOf,
  type KnownKeeper,
  linkAddresses,
  modelSecretOf,
  type PartState,
  savedKeepers,
} from '@murmuration/peer';
import { formatRunWord } from '../join/link-word.ts';

export interface Size {
  readonly parameters: number;
  readonly bytes: number;
}

/** An offered part: its run, certified state and availability. */
export interface PartReport extends PartState {
  readonly name: string;
  readonly runId: Cid;
  readonly founder: PeerId;
  /** Whether this directory has its weights. */
  readonly isHere: boolean;
  /** Other keepers that are connected and claim to have them. */
  readonly keepers: readonly Pick<KnownKeeper, 'peer' | 'nickname'>[];
}

/** A version of a model with parts: its trunk, offered parts and sizes. */
export interface EditionReport {
  /** The model's name. */
  readonly name: string;
  readonly trunkId: Cid;
  readonly edition: Cid;
  /** The link with which others list, use and add parts. */
  readonly link: string;
  /** All parts have one size. A path is the trunk with one part, which is what a peer trains and an answer needs. */
  readonly sizes: { readonly trunk: Size; readonly part: Size; readonly path: Size; readonly whole: Size };
  readonly parts: readonly PartReport[];
}

export function modelLinkOf({ trunk: { runId }, store }: Catalog): string {
  return formatRunWord({ runId, peers: linkAddresses(store).addresses, secret: modelSecretOf(runId) });
}

export function reportOf(catalog: Catalog, keepers: readonly Omit<KnownKeeper, 'offers'>[]): EditionReport {
  const { run, runId } = catalog.trunk;
  const { frozen } = run.model;
  const { id, parts } = editionOf(catalog);
  const trunk = { parameters: frozen?.values ?? 0, bytes: frozen ? frozenBytes(frozen) : 0 };
  const { parameters } = run.initial;
  const part = { parameters, bytes: Float32Array.BYTES_PER_ELEMENT * parameters };
  const withParts = (count: number): Size => ({
    parameters: trunk.parameters + count * part.parameters,
    bytes: trunk.bytes + count * part.bytes,
  });
  return {
    name: run.name,
    trunkId: runId,
    edition: id,
    link: modelLinkOf(catalog),
    sizes: { trunk, part, path: withParts(1), whole: withParts(parts.length) },
    parts: parts.map(({ name, runId, founder, offer, state }) => ({
      name,
      runId,
      founder,
      ...state,
      isHere: catalog.weightsPath(state) !== undefined,
      keepers: keepers
        .filter(({ holds }) => holds.includes(offer))
        .map(({ peer, nickname }) => ({ peer, nickname })),
    })),
  };
}

/** The edition as the directory has it, without any connection. Its keepers are known while its peer runs. */
export function editionIn(directory: string, isRunning: boolean): Omit<EditionReport, 'link'> | undefined {
  using catalog = Catalog.open(directory);
  if (!catalog) return undefined;
  const { link: _, ...report } = reportOf(catalog, isRunning ? savedKeepers(catalog) : []);
  return report;
}

export function modelLinkIn(directory: string): string | undefined {
  using catalog = Catalog.open(directory);
  return catalog && modelLinkOf(catalog);
}
