import type { Checkpoint, CheckpointTensor, ModelHeader } from '../../checkpoint.ts';
import { CheckpointError } from '../../errors.ts';
import { originOf } from '../../origin-of.ts';
import { type Architecture, architectures } from './architectures.ts';
import { modelOf } from './configs.ts';
import type { Metadata } from './metadata.ts';
import { type Gguf, readGguf } from './read-gguf.ts';
import { readTokenizer } from './tokenizer/read-tokenizer.ts';

const atHuggingFace = /^https:\/\/huggingface\.co\/([\w.-]+\/[\w.-]+)\/?$/;

/** What a GGUF file says of the model in it. */
function readOrigin(metadata: Metadata): Pick<Checkpoint, 'origin'> {
  const text = (key: string): string | undefined => metadata.optionalText(`general.${key}`);
  const address = text('source.repo_url') ?? text('repo_url') ?? '';
  return originOf({
    name: text('name'),
    repository: atHuggingFace.exec(address)?.[1],
    license: text('license'),
    licenseName: text('license.name'),
    licenseLink: text('license.link'),
    languages: metadata.optionalTexts('general.languages'),
  });
}

/**
 * Opens a GGUF file, with everything under the names and in the order of `transformers`.
 *
 * @throws CheckpointError
 */
export function openGguf(path: string): Checkpoint {
  const gguf = readGguf(path);
  return { ...ggufHeader(gguf), tokenizer: readTokenizer(gguf.metadata), ...readOrigin(gguf.metadata) };
}

export function ggufHeader(gguf: Gguf): ModelHeader {
  const { path } = gguf.metadata;
  const name = gguf.metadata.text('general.architecture');
  const architecture = Object.hasOwn(architectures, name) ? architectures[name] : undefined;
  if (!architecture)
    throw new CheckpointError(
      `${path}: the architecture ${name} is not supported (supported: ` +
        `${Object.keys(architectures).join(', ')}). Choose another model.`,
      { code: 'unknown-architecture', path, architecture: name },
    );
  const config = architecture.config(modelOf(gguf));
  const tensors = new Map<string, CheckpointTensor>();
  for (const [given, tensor] of gguf.tensors) {
    if (ofPositions.test(given)) continue;
    const weight = findWeight(architecture, given);
    if (!weight)
      throw new CheckpointError(
        `${path}: the tensor ${given} is not part of a standard ${name} model. ` +
          'Mixture-of-experts models and other variants are not supported. Choose another model.',
        { code: 'unknown-architecture', path, weight: given },
      );
    const restore = architecture.restores?.[weight.part];
    tensors.set(
      weight.name,
      restore
        ? {
            storage: tensor.storage,
            shape: restore.shape(tensor.shape),
            read: () => restore.values(tensor.read(), tensor.shape, config),
          }
        : tensor,
    );
  }
  return { config, tensors };
}

/** What the config says in its own way. */
const ofPositions = /^rope_(freqs|factors_long|factors_short)\.weight$|\.attn_rot_embd\.weight$/;

const weightPattern = /^(?:blk\.(?<layer>\d+)\.)?(?<part>\w+|shortconv\.\w+)\.(?<kind>weight|bias)$/;

/** Its name in `transformers`, and in llama.cpp without its layer. */
function findWeight(
  { names, layers, layerNames, oddNames = {} }: Architecture,
  given: string,
): { readonly name: string; readonly part: string } | undefined {
  const [, index, odd = ''] = /^blk\.(\d+)\.(.+)$/.exec(given) ?? [];
  if (Object.hasOwn(oddNames, odd)) return { part: odd, name: `${layers}.${index}.${oddNames[odd]}` };
  const { layer, part = '', kind } = weightPattern.exec(given)?.groups ?? {};
  const known = layer === undefined ? names : layerNames;
  if (!Object.hasOwn(known, part)) return undefined;
  const start = layer === undefined ? '' : `${layers}.${layer}.`;
  return { part, name: `${start}${known[part]}.${kind}` };
}
