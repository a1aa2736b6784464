/** The screening jobs: part of the tuning data, on a model with a pruned vocabulary, of which only the last layers train. */
import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { mlpNames, openCheckpoint, readModelHeader, saveFolder } from '@murmuration/models';
import type { OpenedRun } from '@murmuration/training';
import { loraScale, rank } from '../../../packages/recipe/src/presets/fine-tuning.ts';
import { generalExchanges } from '../../../packages/recipe/src/study/general-exchanges.ts';
import { resolveModel } from '../../../packages/run/src/create/resolve-model.ts';
import type { Job as Records } from '../../bench/confidential/jobs.ts';
import { checkout, digestOf } from '../../bench/source.ts';
import { hashFiles } from '../../hash-files.ts';
import { processorName } from '../../processor.ts';
import { filesIn } from '../../test/test-files.ts';
import type { Adapt } from '../engine.ts';
import type { Folders, MakeJob } from '../job.ts';
import { openActivationCache } from './activation-cache.ts';
import { withCachedLayers } from './cached-layers.ts';
import { adaptedLayers, context } from './defaults.ts';
import { forcedMeasures } from './measures.ts';
import { withPrunedVocabulary } from './pruned-vocabulary.ts';

/** What prunes a model and computes its lower layers. Work on the recipe changes none of it, so the cache stays warm. */
const computing =
  /^packages\/((autodiff|checkpoints|onnx|tokenizer)\/src\/|training\/src\/(runtime\/|graph\/(passes|packed-program|lower-layers|\w+-weights)))/;

function folderIn({ cache, keep = cache }: Folders): string {
  const source = hashFiles(checkout, [
    ...filesIn(checkout, 'packages', computing),
    ...filesIn(checkout, 'scripts/lab/screen', /(activation-cache|cached-layers|pruned-vocabulary)\.ts$/),
    'package-lock.json',
  ]);
  const folder = join(keep, 'screen', digestOf([source, processorName()]));
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  return folder;
}

/** Returns its folder, which appears whole or not at all. */
async function prunedModel(name: string, { peers, test, unseen }: Records, cache: string): Promise<string> {
  const examples = [...peers, ...Object.values(test), unseen].flat();
  const texts = [...generalExchanges, ...examples.map(({ prompt = '', text }) => [prompt, text])].flat();
  const { path } = await resolveModel(name, { kind: 'generation' }, {});
  const files = statSync(path).isDirectory() ? readdirSync(path).map((file) => join(path, file)) : [path];
  const stamps = files.map((file) => [file, statSync(file).mtimeMs]);
  const folder = join(cache, `model-${digestOf([stamps, texts])}`);
  if (existsSync(folder)) return folder;
  const unfinished = mkdtempSync(`${folder}-`);
  try {
    await saveFolder(unfinished, withPrunedVocabulary(openCheckpoint(path), texts), { storage: 'bfloat16' });
    if (!existsSync(folder)) renameSync(unfinished, folder);
  } finally {
    rmSync(unfinished, { recursive: true, force: true });
  }
  return folder;
}

/** Engines with the same graph share the session of its lower layers. */
function cachingIn(folder: string): Adapt {
  const models = new Map<string, OpenedRun['packed']>();
  return (opened, { run: { model }, threads, privacy }) => {
    const { packed } = opened;
    if (!packed || !model.frozen)
      throw new Error('Cannot screen this run: it has no frozen layers. Use LoRA, or run the whole job.');
    const key = JSON.stringify([model, privacy !== undefined]);
    if (!models.has(key)) {
      const cache = openActivationCache(join(folder, 'activations.sqlite'));
      models.set(
        key,
        withCachedLayers({ ...opened, packed, threads, cache, weightsId: model.frozen.tensors }),
      );
    }
    return { ...opened, packed: models.get(key) };
  };
}

/** Of a job with records and a pretrained model. */
export const screening =
  (make: MakeJob, adapterGain: number): MakeJob =>
  async (source, folders) => {
    if (!source.isTuning)
      throw new Error(
        'Cannot screen with --reporting: those data must not choose settings. Run the whole job.',
      );
    const job = await make(source, folders);
    const folder = folderIn(folders);
    const records = job.records as Records;
    const model = await prunedModel(job.request.model as string, records, folder);
    const layers = mlpNames(readModelHeader(model)).map((_, layer) => `.${layer}.`);
    const alpha = adapterGain * loraScale * rank.usual;
    const train = { kind: 'lora', rank: rank.usual, alpha, targets: layers.slice(-adaptedLayers) } as const;
    const adapt = cachingIn(folder);
    return {
      ...job,
      request: { ...job.request, model, train, context },
      adapt,
      measures: forcedMeasures(records, adapt),
    };
  };
