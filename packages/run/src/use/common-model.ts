/** The common model of a folder, whose peer may be running: it is read, and nothing of the peer is disturbed. */

import { join } from 'node:path';
import {
  type Cid,
  nameVector,
  type RunConfig,
  taskTraitsOf,
  tokenizerFileOf,
  withHint,
} from '@murmuration/base';
import { type CommonState, openStoredModel, type StoredModel } from '@murmuration/engine';
import type { Model } from '@murmuration/graph';
import { type Checkpoint, checkpointIn, mergePart } from '@murmuration/models';
import {
  agreedModel,
  chosenRound,
  isDefaultChoice,
  type KeptState,
  keptState,
  noRound,
  recordedRound,
  runFiles,
  runOrTrunkOf,
  type StateChoice,
  storedChain,
} from '@murmuration/peer';
import { readLedgerEntry } from '@murmuration/protocol';
import { hashBytes, openStore, type Store } from '@murmuration/store';
import type { Tokenizer, TokenizerSource } from '@murmuration/tokenizer';
import { RunError } from '../errors.ts';
import { checkHasGraph, runOf } from '../run-of.ts';
import { CertifiedStates } from './certified-states.ts';

/** The model as it was after a certified round. */
export interface CertifiedModel extends CommonState {
  /** The certified state hash, in hex; `null` before the first round. */
  readonly stateRoot: string | null;
  /** Present for a part other than the directory's own, or for the trunk alone. */
  readonly offered?: KeptState['offered'];
  /**
   * Returns a Hugging Face checkpoint, with adapters or a part separate or merged; `undefined` for a run created from
   * an ONNX file, which has no architecture config.
   */
  checkpoint(how: { readonly adapters: 'beside' | 'merged' }): Checkpoint | undefined;
  /** As a graph from tokens to logits, adapters merged. */
  onnx(): Model;
}

/** A handle for reading a run's shared model and tokenizer from a data directory. */
export interface CommonModel {
  readonly run: RunConfig;
  readonly runId: Cid;
  /** The model in the engine's representation. */
  readonly stored: StoredModel;
  readonly tokenizer: Tokenizer;
  /**
   * The newest certified round whose deltas are on the disk, or the one that it was opened for. A later call applies
   * only the rounds since. `modelPart` replaces the choice that it was opened with.
   */
  newest(how?: Pick<StateChoice, 'modelPart'>): CertifiedModel;
  /** Makes `newest` return the best round if the run has since converged on one. */
  refresh(): Promise<void>;
  /** The model before the first round: the pretrained weights, or the random initialization. */
  base(): CertifiedModel;
  close(): void;
}

/** The files of the run's tokenizer; nothing where each byte is a token. */
async function sourceOf({ data }: RunConfig, store: Store): Promise<TokenizerSource | undefined> {
  const named = tokenizerFileOf(data);
  if (!named) return undefined;
  const { file, bytes: _, ...marks } = named;
  const bytes = await store.getBlob(file);
  return bytes && { file: bytes, ...marks };
}

/**
 * What the ledger says of a state that was read. Throws `RunError` `bad-ledger` where it is another one.
 */
function rootOf({ height, parameters }: CommonState, store: Store): string | null {
  const [entry] = height === 0 ? [] : store.chainEntries(height, 1);
  const runId = store.lineage().findLast((each) => each.height < height)?.runId;
  if (!entry || !runId) return null;
  const { tensors, stateRoot } = readLedgerEntry(entry.bytes, runId);
  const { cid } = nameVector(parameters, hashBytes);
  if (cid === tensors) return stateRoot.toHex();
  throw new RunError(
    `The parameters of round ${height} in ${store.directory} do not match the ledger: they are ${cid}, ` +
      `not ${tensors}. Start the peer once to repair them.`,
    { code: 'bad-ledger', height },
  );
}

const lacksGenesis = (store: Store, { follows }: RunConfig): boolean =>
  follows !== undefined && !store.blobPath(follows.tensors);

const noModel = (directory: string): RunError =>
  new RunError(`${directory} does not contain the run's model yet. Start the peer to download it.`, {
    code: 'no-store',
    path: directory,
  });

/**
 * Opens the model of text of a folder. Throws `RunError` `no-store` for a folder without a run, `not-text` for a model
 * of other samples, `PeerError` `no-best`, `no-release`, `no-round`, and what opening its engine throws.
 */
export async function readCommonModel(
  directory: string,
  choice: StateChoice = {},
  { takesClassifier = false } = {},
): Promise<CommonModel> {
  const store = openStore({ directory, readOnly: true });
  try {
    let { run, runId } = (await runOrTrunkOf(store)) ?? (await runOf(store));
    const graph = await store.getBlob(run.model.graph);
    if (!graph || lacksGenesis(store, run)) throw noModel(directory);
    if (!takesClassifier) checkHasGraph(run);
    const task = taskTraitsOf(run.data);
    if (!task.generates && !(takesClassifier && task.exports.length > 0))
      throw new RunError(
        withHint(
          "This needs a language model, and the run's model does not generate text.",
          'Run `murmur predict` to use it, or `murmur export model.onnx` to export it.',
        ),
        { code: 'not-text' },
      );
    let stored = await openStoredModel({
      run,
      runId,
      graph,
      ...runFiles(run, store),
      directory: join(directory, 'engine'),
    });
    const tokenizer = await sourceOf(run, store);
    const modelOf = (state: CommonState, stateRoot: string | null): CertifiedModel => ({
      ...state,
      stateRoot,
      checkpoint({ adapters }) {
        const { plain, merged, adapters: beside } = stored.weightsAt(state);
        const weights = new Map(
          [...plain].map(([name, values]) => [
            name,
            { ...values, readNibbles: () => stored.nibblesOf(name), readBytes: () => stored.bytesOf(name) },
          ]),
        );
        const found = checkpointIn(
          stored.model,
          adapters === 'merged' ? { weights: merged } : { weights, adapters: beside },
        );
        return found && { ...(adapters === 'merged' ? mergePart(found) : found), tokenizer };
      },
      onnx: () => stored.exportAt(state),
    });
    function modelAt(state: CommonState, offered?: KeptState['offered']): CertifiedModel {
      if (offered)
        return { ...modelOf(state, offered === 'trunk' ? null : offered.state.stateRoot), offered };
      const parameters = state.height > 0 ? stored.withLocalPart(state.parameters) : state.parameters;
      return modelOf({ ...state, parameters }, rootOf(state, store));
    }
    const rebuilt = await chosenRound(store, run, choice);
    const chosen =
      rebuilt && modelOf({ height: rebuilt.round, parameters: rebuilt.parameters }, rebuilt.stateRoot);
    let states = new CertifiedStates({ run, runId }, store, stored);
    let newest: { readonly of: Float32Array; readonly model: CertifiedModel } | undefined;
    /** Throws rather than keep a model that was rolled back. */
    function followAmendments(): void {
      if ((store.runId ?? runId) === runId) return;
      if (rebuilt) {
        if (recordedRound(store, rebuilt.round)?.tensors !== (rebuilt.shared ?? rebuilt.tensors))
          throw noRound(store, rebuilt.round);
        return;
      }
      const successor = storedChain(store).at(-1);
      if (!successor || lacksGenesis(store, successor.run)) throw noModel(directory);
      ({ run, runId } = successor);
      stored = stored.amended({ run, runId, ...runFiles(run, store) });
      states = new CertifiedStates({ run, runId }, store, stored);
    }
    let agreed: { readonly at: string; readonly model: CertifiedModel | undefined } | undefined;
    const position = (): string => `${store.runId} ${store.lastHeight()}`;
    async function refresh(): Promise<void> {
      followAmendments();
      const at = position();
      if (!isDefaultChoice(choice) || agreed?.at === at) return;
      const found = await agreedModel(store, run);
      const model = found && modelOf({ height: found.round, parameters: found.parameters }, found.stateRoot);
      agreed = { at, model };
    }
    await refresh();
    return {
      refresh,
      get run() {
        return run;
      },
      get runId() {
        return runId;
      },
      get stored() {
        return stored;
      },
      tokenizer: stored.tokenizer,
      newest({ modelPart } = {}) {
        followAmendments();
        const fixed = chosen ?? (agreed?.at === position() ? agreed.model : undefined);
        if (fixed && modelPart === undefined) return fixed;
        const isBest = choice.best && !choice.release && (modelPart ?? choice.modelPart) === undefined;
        const replayed = isBest ? states.best() : undefined;
        const kept = !replayed && keptState(store, run, modelPart === undefined ? choice : { modelPart });
        if (kept) return modelAt(stored.stateIn({ ...kept, height: kept.round }), kept.offered);
        const state = replayed ?? states.newest();
        if (newest?.of !== state.parameters) newest = { of: state.parameters, model: modelAt(state) };
        return newest.model;
      },
      base: () => modelAt(stored.initialState()),
      close: () => store.close(),
    };
  } catch (error) {
    store.close();
    throw error;
  }
}
