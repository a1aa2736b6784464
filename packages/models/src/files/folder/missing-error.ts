import { CheckpointError } from '../../errors.ts';

/** What people have instead of a model's folder, and what to do. */
interface Instead {
  readonly pattern: RegExp;
  /** Only in a folder that has its config.json. */
  readonly needsConfig?: true;
  remedy(folder: string, name: string): string;
}

/** The first that fits is told. */
const insteads: readonly Instead[] = [
  { pattern: /\.gguf$/, remedy: (_, name) => `Pass the GGUF file itself: ${name}` },
  {
    pattern: /^adapter_model\./,
    remedy: () =>
      'The folder contains adapters, not a full model. ' +
      'Merge them into the base model with merge_and_unload of peft.',
  },
  {
    pattern: /^pytorch_model.*\.bin$/,
    needsConfig: true,
    remedy: (folder) =>
      'Pickled PyTorch weights can run code when loaded. Convert them in Python: from transformers import ' +
      `AutoModelForCausalLM; AutoModelForCausalLM.from_pretrained(${folder}).save_pretrained(${folder})`,
  },
  {
    pattern: /^onnx$/,
    remedy: () =>
      'This export is for transformers.js and onnxruntime-genai. Export the model again without --onnx',
  },
  {
    pattern: /^config\.json$|\.(safetensors|bin)$/,
    remedy: () => 'Download the remaining files of the model.',
  },
];

/** A folder of these names without the file that makes it a model. */
export function missingError(folder: string, names: readonly string[], missing: string): CheckpointError {
  const [remedy = 'Pass a Hugging Face model folder or a .gguf file.'] = insteads.flatMap(
    ({ pattern, needsConfig, remedy }) => {
      const found = names.find((name) => pattern.test(name));
      const fits = found !== undefined && (!needsConfig || names.includes('config.json'));
      return fits ? [remedy(JSON.stringify(folder), found)] : [];
    },
  );
  return new CheckpointError(`${folder} has no ${missing}. ${remedy}`, {
    code: 'no-checkpoint',
    path: folder,
    missing,
  });
}
