import { countOf } from '@murmuration/graph';
import { stretchBytes } from '../../defaults.ts';
import { architectures } from '../../graphs/architectures.ts';
import { type Config, ofDecoder, withTiedHead } from '../../graphs/settings.ts';
import type { StoredTensor } from '../storage/stored-tensor.ts';

export interface FolderHeader {
  readonly config: Config;
  readonly tensors: ReadonlyMap<string, StoredTensor>;
}

/** Compares piece by piece, since an embedding may take gigabytes. A block of safetensors is one value. */
function areEqual(left: StoredTensor, right: StoredTensor): boolean {
  if (left.shape.join() !== right.shape.join()) return false;
  const step = stretchBytes / Float32Array.BYTES_PER_ELEMENT;
  const bytesOf = (tensor: StoredTensor, first: number): Buffer =>
    Buffer.from(tensor.readBlocks(first, step).buffer);
  for (let first = 0; first < countOf(left.shape); first += step)
    if (!bytesOf(left, first).equals(bytesOf(right, first))) return false;
  return true;
}

/** Merged fine-tunes may have a head of their own although their config ties it. `transformers` keeps that head, too. */
export function configForHead({ config, tensors }: FolderHeader): Config {
  const type = String(config.model_type);
  const architecture = Object.hasOwn(architectures, type) ? architectures[type] : undefined;
  if (!architecture) return config;
  const { roots, embedding, heads } = architecture.weights;
  const [table] = roots.flatMap((root) => tensors.get(`${root}${embedding}.weight`) ?? []);
  const [head] = heads.flatMap((name) => tensors.get(`${name}.weight`) ?? []);
  const isTied = ofDecoder(config).tie_word_embeddings ?? architecture.settings.defaults?.tie_word_embeddings;
  return isTied === true && table && head && !areEqual(table, head) ? withTiedHead(config, false) : config;
}
