import { axisStacking } from './axes.ts';
import { elementwiseStacking } from './elementwise.ts';
import { imageStacking } from './images.ts';
import { indexingStacking } from './indexing.ts';
import { layoutStacking } from './layout.ts';
import { normalizationStacking } from './normalization.ts';
import { productStacking } from './products.ts';
import type { StackingRules } from './rule.ts';

/** Operators that keep units apart. What is not listed does not, or has not been looked at. */
export const stackingRules: StackingRules = {
  ...productStacking,
  ...elementwiseStacking,
  ...normalizationStacking,
  ...axisStacking,
  ...layoutStacking,
  ...indexingStacking,
  ...imageStacking,
};
