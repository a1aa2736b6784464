import type { SummedMetrics } from '@murmuration/evaluator/internal';
import type { Cohort, PooledRegression } from '@murmuration/secure';

export interface AllSitesOptions {
  readonly directory: string;
  /** Also writes the results as an offline HTML page to this path. */
  readonly report?: string | undefined;
}

/** The results of secure aggregation. Small counts are not suppressed. */
export interface AllSitesResults {
  readonly sites: readonly string[];
  /** What is not summed yet, and so absent. */
  readonly pending: readonly ('cohort' | 'regression' | 'metrics')[];
  readonly cohort?: Cohort | undefined;
  /** Of a label with two classes or a number, on all rows. */
  readonly regression?: PooledRegression | undefined;
  /** Of the trained model, on the validation rows. */
  readonly metrics?: (SummedMetrics & { readonly round: number }) | undefined;
}
