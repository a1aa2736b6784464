import type { ModelHeader } from './checkpoint.ts';

/**
 * A part adds neurons to every feed-forward layer of a trunk: y = trunk(x) + part(x). Its weights are in the checkpoint
 * beside the trunk's, each under the name of the weight that it extends, behind this prefix.
 */
export const partPrefix = 'part.';

export const isPartWeight = (name: string): boolean => name.startsWith(partPrefix);

export const hasPart = ({ tensors }: Pick<ModelHeader, 'tensors'>): boolean =>
  tensors.keys().some(isPartWeight);
