import { unknownData } from '@murmuration/recipe/presets';
import { machineMemory, memoryShareMax } from '@murmuration/system';
import { planRun } from '../train/recipes/fine-tuning-plan.ts';
import { modelsOnDisk } from './models-on-disk.ts';
import { typicalModel } from './typical-model.ts';

/** Chat models under Apache 2.0 that download without an account, the fastest first. */
const models = [
  {
    name: 'HuggingFaceTB/SmolLM2-135M-Instruct',
    weights: 135e6,
    vocabulary: 49_152,
    downloadBytes: 0.27e9,
    isMultilingual: false,
  },
  {
    name: 'HuggingFaceTB/SmolLM2-360M-Instruct',
    weights: 362e6,
    vocabulary: 49_152,
    downloadBytes: 0.73e9,
    isMultilingual: false,
  },
  {
    name: 'ibm-granite/granite-4.0-350m',
    weights: 352e6,
    vocabulary: 100_352,
    downloadBytes: 0.71e9,
    isMultilingual: true,
  },
  {
    name: 'Qwen/Qwen3-0.6B',
    weights: 596e6,
    vocabulary: 151_936,
    downloadBytes: 1.5e9,
    isMultilingual: true,
  },
  {
    name: 'Qwen/Qwen3-1.7B',
    weights: 1_721e6,
    vocabulary: 151_936,
    downloadBytes: 4.1e9,
    isMultilingual: true,
  },
];

/** Memory is the peak of a peer with its engine: measured for whisper-tiny, and estimated for whisper-base. */
const speechModels = [
  { name: 'openai/whisper-tiny', downloadBytes: 0.16e9, memoryBytes: 1.7e9 },
  { name: 'openai/whisper-base', downloadBytes: 0.3e9, memoryBytes: 2.4e9 },
].map((model) => ({ ...model, isMultilingual: true, isSpeech: true }));

export interface OfferedModel {
  readonly name: string;
  readonly downloadBytes: number;
  readonly memoryBytes: number;
  readonly isMultilingual?: boolean;
  readonly isSpeech?: boolean;
  /** These two are of a model that another program has downloaded. */
  readonly path?: string;
  readonly source?: string;
}

/** Those that this machine can fine-tune. */
export async function offeredModels(
  machineBytes: number = machineMemory().bytes,
): Promise<readonly OfferedModel[]> {
  function withMemory<Offer extends Record<'weights' | 'vocabulary', number>>(
    offer: Offer,
  ): Offer & { memoryBytes: number } {
    const model = typicalModel(offer.weights, offer.vocabulary);
    const { memoryBytes } = planRun({ model, data: unknownData, threads: 1, machineBytes, given: {} });
    return { ...offer, memoryBytes };
  }
  const onDisk = (await modelsOnDisk()).map((model) => withMemory({ ...model, downloadBytes: 0 }));
  const isCached = (wanted: string): boolean =>
    onDisk.some(({ name, source }) => name === wanted && source === 'Hugging Face');
  return [
    ...models.map((model) => withMemory({ ...model, ...(isCached(model.name) && { downloadBytes: 0 }) })),
    ...onDisk.filter(
      ({ name, source }) => source !== 'Hugging Face' || !models.some((model) => model.name === name),
    ),
    ...speechModels,
  ].filter(({ memoryBytes }) => memoryBytes <= memoryShareMax * machineBytes);
}
