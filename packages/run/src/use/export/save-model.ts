/** The common model of a folder as files that other programs open. Its peer may run meanwhile. */

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { taskKindOf, taskTraitsOf, textColumnOf } from '@murmuration/base';
import {
  byteTokenizerSource,
  type Checkpoint,
  carriedFilesOf,
  hasPart,
  type SaveGgufOptions,
  saveAdapters,
  saveClassifier,
  saveFolder,
  saveGguf,
  saveGgufAdapters,
  saveGraphless,
  saveOllama,
  saveOnnx,
  saveWhisper,
  saveWhisperSettings,
  withSpecialTokens,
} from '@murmuration/models';
import { noteFile } from '../../audit/note-file.ts';
import { badOption, RunError } from '../../errors.ts';
import type { CertifiedModel, CommonModel } from '../common-model.ts';
import { openCommonModel } from '../open-model.ts';
import { withOffline } from '../use-model.ts';
import { type CardMetrics, cardMetrics } from './card-metrics.ts';
import { checkMayExport, type ExportedState } from './exported-state.ts';
import { type FolderKind, modelCard } from './model-card.ts';
import { checkOwnFiles, noteOwnFiles } from './own-files.ts';
import type { RunFacts } from './run-facts.ts';
import { checkPlace, writeWhole, writeWholeFolder } from './whole-folder.ts';

type FileKind = 'gguf' | 'gguf-adapter';

/** The options of `saveModel`. */
export interface SaveModelOptions extends ExportedState {
  /** The data directory. */
  readonly directory: string;
  /** The folder to write: a new one, or an earlier export; or the GGUF file, likewise. */
  readonly path: string;
  /**
   * The format: `transformers` (full model), `peft` (adapters only), `onnx` (for transformers.js and
   * onnxruntime-genai), `ollama` (a GGUF file and a Modelfile), `gguf` (for llama.cpp), or `gguf-adapter` (adapters
   * only).
   */
  readonly kind: FolderKind | FileKind;
  /**
   * The weights' data type, ignored for ONNX: by default `float32`, or `float16` in GGUF files. `q8_0` requires GGUF.
   */
  readonly storage?: 'float32' | 'bfloat16' | 'float16' | 'q8_0' | undefined;
  /** Aborts: the promise rejects with the signal's reason, and nothing is written. */
  readonly signal?: AbortSignal | undefined;
}

/** The path and provenance of a model that `saveModel` exported. */
export interface SavedModel extends RunFacts {
  readonly path: string;
}

const refused = (message: string): RunError => new RunError(message, { code: 'no-checkpoint' });

/** The default storage of a whole model, and the smaller ones. Adapters are small. */
const storagesOf = {
  transformers: ['float32', 'bfloat16'],
  onnx: ['float32'],
  gguf: ['float16', 'q8_0'],
  ollama: ['float16', 'q8_0'],
  peft: [],
  'gguf-adapter': [],
} as const satisfies Record<SaveModelOptions['kind'], readonly SaveModelOptions['storage'][]>;

const isFile = (kind: SaveModelOptions['kind']): kind is FileKind =>
  kind === 'gguf' || kind === 'gguf-adapter';

/** A model with the tokenizer that its run has. */
async function checkpointOf(
  { run, stored }: CommonModel,
  state: CertifiedModel,
  kind: SaveModelOptions['kind'],
): Promise<Checkpoint> {
  if (run.data.kind === 'own' && kind !== 'transformers')
    throw refused('Cannot export this format: the run has no graph. Export a folder, without options.');
  if (!taskTraitsOf(run.data).exports.includes(kind))
    throw refused(
      `Cannot export a ${taskKindOf(run.data).replaceAll('-', ' ')} in this format. Export a folder for ` +
        (run.data.kind === 'speech'
          ? 'transformers and whisper.cpp, as with `murmur export our-model`'
          : 'transformers (without --adapter, --onnx or --ollama), or an ONNX file such as model.onnx'),
    );
  const beside = state.checkpoint({ adapters: 'beside' });
  if (!beside)
    throw refused(
      'Cannot export this format: the run was created from an ONNX file, which does not describe its ' +
        'architecture. Only pretrained language models and transformers trained from scratch do. ' +
        'Export to an ONNX file instead, such as model.onnx',
    );
  const isAdapter = kind === 'peft' || kind === 'gguf-adapter';
  if (isAdapter && hasPart(beside))
    throw refused(
      'Cannot export a part as LoRA adapters: it adds neurons, which PEFT cannot load. Export the whole model instead.',
    );
  if (isAdapter && !beside.adapters)
    throw refused(
      'Cannot export LoRA adapters: this run trains the full weights (it was created without --train ' +
        'lora). Export the whole model instead.',
    );
  const found = isAdapter ? beside : (state.checkpoint({ adapters: 'merged' }) ?? beside);
  const hasBytes = run.data.kind === 'text' && run.data.tokenizer === 'bytes';
  if (hasBytes) return { ...found, tokenizer: byteTokenizerSource() };
  return { ...found, tokenizer: found.tokenizer && withSpecialTokens(found.tokenizer, stored.model) };
}

type FolderStorage = Exclude<SaveModelOptions['storage'], 'q8_0'>;

type Saving = Pick<SaveModelOptions, 'path' | 'storage' | 'signal'> & {
  readonly checkpoint: Checkpoint;
  readonly facts: RunFacts;
  /** Of a text classifier: the tokens at which texts are truncated. */
  readonly context: number | undefined;
  /** Of a speech model: the code of its language token. */
  readonly language: string | undefined;
  /** Of a run without a graph: the other files of the founder's folder. */
  readonly files: Readonly<Record<string, Uint8Array>> | undefined;
};

function ggufOptionsOf({ storage, signal, facts }: Saving): SaveGgufOptions {
  const { name, runId, round, stateRoot } = facts;
  const root = stateRoot === null ? '' : `, state root ${stateRoot}`;
  const trained = `Round ${round} of the Murmuration run ${runId}${facts.personal ? ", fine-tuned on one peer's data" : root}`;
  const description = facts.holds === 'trunk' ? 'The trunk of a Murmuration model with parts' : trained;
  return { storage, name, description, signal };
}

async function saveToFolder(kind: FolderKind, saving: Saving): Promise<void> {
  const {
    path,
    storage = kind === 'ollama' ? 'float16' : 'float32',
    signal,
    checkpoint,
    facts,
    context,
    language,
    files,
  } = saving;
  const { name, runId: run, round, stateRoot } = facts;
  await writeWholeFolder(path, { name, run, round, stateRoot }, async (folder) => {
    const { origin, preprocessor } = checkpoint;
    const classifies = preprocessor ? 'image' : context === undefined ? undefined : 'text';
    const options = { storage: storage as FolderStorage, signal };
    if (files) await saveGraphless(folder, files, checkpoint.tensors, options);
    else if (kind === 'ollama') await saveOllama(folder, checkpoint, ggufOptionsOf(saving));
    else if (kind === 'peft')
      await saveAdapters(folder, checkpoint, { ...options, base: origin?.repository });
    else if (kind === 'onnx') await saveOnnx(folder, checkpoint, { signal });
    else if (language) await saveWhisper(folder, checkpoint, { ...options, language });
    else if (classifies) await saveClassifier(folder, checkpoint, { ...options, context });
    else await saveFolder(folder, checkpoint, options);
    if (language && kind === 'peft') await saveWhisperSettings(folder, checkpoint, language);
    const card = modelCard({
      kind: files?.['adapter_config.json'] ? 'peft' : kind,
      facts,
      origin,
      storage,
      classifies,
      language,
      isOpaque: files !== undefined,
    });
    await writeFile(join(folder, 'README.md'), card, { flush: true });
  });
}

async function saveToFile(kind: FileKind, saving: Saving): Promise<void> {
  const save = kind === 'gguf' ? saveGguf : saveGgufAdapters;
  await writeWhole(saving.path, (file) => save(file, saving.checkpoint, ggufOptionsOf(saving)));
}

/** The newest model, and the metrics of a classifier, unless a running peer certifies a round while the engine opens. */
async function newestOf(
  common: CommonModel,
  { directory, best, release, round, personal }: SaveModelOptions,
): Promise<{ readonly state: CertifiedModel; readonly measured?: CardMetrics }> {
  if (personal || taskTraitsOf(common.run.data).metrics === 'none') return { state: common.newest() };
  return withOffline({ directory, best, release, round }, async (offline) => {
    const state = common.newest();
    return state.height === offline.round ? { state, measured: await cardMetrics(offline) } : { state };
  });
}

/**
 * Exports the shared model, by default at the latest certified round, as a folder with a model card or as a GGUF file.
 * Throws `RunError` `store-exists` if the destination may not be replaced, `not-text`, `no-checkpoint` if the format
 * does not support the model or requires adapters that it lacks, `CheckpointError`, and `PeerError` `forbidden` if the
 * policy forbids exports.
 */
export async function saveModel(options: SaveModelOptions): Promise<SavedModel> {
  const { directory, path, kind, storage } = options;
  if (isFile(kind)) checkOwnFiles(directory, [path]);
  else checkPlace(path);
  if (!isFile(kind) && kind !== 'ollama' && storage === 'q8_0')
    throw badOption(
      'Cannot export q8_0 to a folder: only .gguf files support it. Choose float32, bfloat16 or float16.',
    );
  const { checkLocalPartMayLeave } = await import('@murmuration/peer');
  await checkMayExport(directory, path, options);
  await checkLocalPartMayLeave(directory);
  const { checkStateFits, checkWeightsFit } = await import('./export-room.ts');
  const { personalFacts, runFactsOf } = await import('./run-facts.ts');
  const common = await openCommonModel(directory, options);
  try {
    checkStateFits(path, common.run);
    const { state, measured } = await newestOf(common, options);
    const checkpoint = await checkpointOf(common, state, kind);
    const [usual, ...smaller] = storagesOf[kind];
    if (usual) checkWeightsFit(path, checkpoint, kind === 'onnx' ? usual : (storage ?? usual), smaller);
    const ofRun = await runFactsOf(directory, common, state);
    const facts = options.personal ? personalFacts(ofRun) : { ...ofRun, ...measured };
    const files = common.run.data.kind === 'own' ? carriedFilesOf(common.stored.model) : undefined;
    const { data } = common.run;
    const language = data.kind === 'speech' ? data.language : undefined;
    const saving = { ...options, checkpoint, facts, files, language, context: textColumnOf(data)?.context };
    if (isFile(kind)) await saveToFile(kind, saving);
    else await saveToFolder(kind, saving);
    if (isFile(kind)) noteOwnFiles(directory, [path]);
    noteFile(directory, 'export', { path, round: facts.round });
    return { path, ...facts };
  } finally {
    common.close();
  }
}
