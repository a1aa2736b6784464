/** A model with parts for somebody to talk to: the trunk stays in memory, and each answer gets the weights of one part. */

import type { Checkpoint } from '@murmuration/models';
import { editionOf, findPart, PartsError, trunkName } from '@murmuration/peer';
import { encodePrompt } from '@murmuration/tokenizer';
import {
  createRememberingModel,
  createWriter,
  type RememberingModel,
  storageFor,
  type Writer,
  WriterError,
} from '@murmuration/training';
import { type CertifiedModel, type CommonModel, readCommonModel } from '../use/common-model.ts';
import type { NewestModel, NewestModelOptions, PartWish, ReadyModel } from '../use/newest-model.ts';
import { PartsAccess, type PartsPlace } from './parts-access.ts';

/** Parts are compared on the end of a text, in one pass each. */
const routedText = { tokens: 64, characters: 2_000 } as const;

interface RoutedModelComponents {
  readonly access: PartsAccess;
  readonly common: CommonModel;
  readonly model: RememberingModel;
}

const checkpointOf = (state: CertifiedModel): Checkpoint =>
  state.checkpoint({ adapters: 'beside' }) as Checkpoint;

class RoutedModel implements NewestModel {
  readonly name: string;
  readonly #components: RoutedModelComponents;
  readonly #writer: Writer;
  /** The part that answers unless a request names another. */
  readonly #fixed: string | undefined;
  #last: string;
  /** Identifies the weights that the model has. Answers are batched only while these stay. */
  #adapted: string | undefined;

  constructor(part: string | undefined, components: RoutedModelComponents) {
    const { access, common, model } = components;
    this.name = access.catalog.trunk.run.name;
    this.#components = components;
    this.#writer = createWriter(model, common.tokenizer);
    this.#fixed = part;
    this.#last = this.#own ?? trunkName;
  }

  /** The directory's own part answers with its newest round, offered or not. */
  get #own(): string | undefined {
    const { run } = this.#components.common;
    return run.partOf && run.name;
  }

  #offered(): ReturnType<typeof editionOf>['parts'] {
    const { access, common } = this.#components;
    return editionOf(access.catalog).parts.filter(({ runId }) => runId !== common.runId);
  }

  #namesWith(offered: readonly { readonly name: string }[]): readonly string[] {
    return [...new Set([...(this.#own ? [this.#own] : []), ...offered.map(({ name }) => name), trunkName])];
  }

  parts(): readonly string[] {
    return this.#namesWith(this.#offered());
  }

  async newest({ part = this.#fixed, text }: PartWish = {}): Promise<ReadyModel> {
    const { common, model } = this.#components;
    const name = part ?? (await this.#fitting(text ?? ''));
    const state = await this.#stateOf(name);
    this.#last = name;
    const { height: round, stateRoot } = state;
    const wanted = `${name} ${round} ${stateRoot}`;
    if (wanted !== this.#adapted) model.adapt(checkpointOf(state));
    this.#adapted = wanted;
    return {
      writer: this.#writer,
      tokenizer: common.tokenizer,
      part: name,
      ...(name !== trunkName && { round, stateRoot }),
    };
  }

  async #stateOf(name: string): Promise<CertifiedModel> {
    const { access, common } = this.#components;
    if (name === trunkName || name === this.#own) return common.newest({ modelPart: name });
    const part = findPart(access.catalog, name);
    await access.havePart(part);
    return common.newest({ modelPart: part.runId });
  }

  /** A text that is too short to tell stays with the part that answered last. */
  async #fitting(text: string): Promise<string> {
    const { access, common, model } = this.#components;
    const names = this.#namesWith(this.#offered().filter((part) => access.isAvailable(part)));
    const tokens = encodePrompt(common.tokenizer, text.slice(-routedText.characters)).slice(
      -Math.min(routedText.tokens, model.context),
    );
    if (tokens.length < 2) return names.includes(this.#last) ? this.#last : trunkName;
    let best = { name: trunkName, loss: Number.POSITIVE_INFINITY };
    for (const name of names) {
      // A part that cannot be had, or whose training has diverged, must not stop the others.
      const loss = await this.#stateOf(name)
        .then((state) => model.lossOf?.(tokens, checkpointOf(state)))
        .catch((error: unknown) => {
          if (!(error instanceof PartsError || error instanceof WriterError)) throw error;
          return undefined;
        });
      if (loss !== undefined && loss < best.loss) best = { name, loss };
    }
    return best.name;
  }

  /** Downloads the parts that routing compares, and leaves the network. */
  async goOffline(signal: AbortSignal | undefined): Promise<void> {
    const { access } = this.#components;
    for (const part of this.#fixed === undefined ? this.#offered() : []) {
      signal?.throwIfAborted();
      await access.havePart(part).catch((error: unknown) => {
        if (!(error instanceof PartsError)) throw error;
      });
    }
    await access.disconnect();
  }

  async close(): Promise<void> {
    const { access, common } = this.#components;
    await Promise.all([this.#writer.close(), access.close()]);
    common.close();
  }
}

export interface RouteOptions
  extends PartsPlace,
    Pick<PartWish, 'part'>,
    Pick<NewestModelOptions, 'threads' | 'exact'> {
  /** Follows new offers until it is closed, as by default. Otherwise the parts are downloaded at once. */
  readonly staysOnline?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Opens a model in which all offered parts can answer, and downloads them when they are needed. `part` answers unless a
 * request names another; without it, the one that fits the text. Throws as `PartsAccess.open` and `openNewestModel`.
 */
export async function openRoutedModel(options: RouteOptions): Promise<NewestModel> {
  const { directory, part, threads = 1, exact = false, staysOnline = true, signal } = options;
  const access = await PartsAccess.open(options, { isAsked: false });
  let common: CommonModel | undefined;
  let routed: RoutedModel | undefined;
  try {
    await access.haveTrunk(signal);
    signal?.throwIfAborted();
    common = await readCommonModel(directory);
    const trunk = checkpointOf(common.base());
    const model = await createRememberingModel(trunk, { threads, ...storageFor(trunk, !exact) });
    routed = new RoutedModel(part, { access, common, model });
    await routed.newest();
    if (!staysOnline) await routed.goOffline(signal);
    return routed;
  } catch (error) {
    if (!routed) common?.close();
    await (routed ?? access).close();
    throw signal?.reason ?? error;
  }
}
