import type { SummedMetrics } from '@murmuration/engine';
import type {
  Cohort,
  Exclusions,
  PooledRegression,
  StudyModel,
  SurvivalCurves,
  TableOne,
} from '@murmuration/secure';

/** The options of `evaluateAllSites`. */
export interface AllSitesOptions {
  readonly directory: string;
  /** Also writes the results as an offline HTML page to this path. */
  readonly report?: string | undefined;
}

/** The results of secure aggregation. Small counts are not suppressed. */
export interface AllSitesResults {
  readonly sites: readonly string[];
  /** The results that are absent because their sums are not finished. */
  readonly pending: readonly ('cohort' | 'regression' | 'metrics')[];
  /** The version of murmur that read the sums. */
  readonly version?: string;
  /** When they were read, as 2030-12-31 in UTC. */
  readonly date?: string;
  /**
   * The minimum number of patients per term. Absent in a run of format 7, whose terms were only checked individually.
   */
  readonly minCellCount?: number | undefined;
  /** The schema's column by which patients are counted. */
  readonly patientColumn?: string | undefined;
  /** Whether another identifier repeats at some site. */
  readonly hasUndeclaredPatients?: boolean;
  readonly exclusions?: Exclusions;
  readonly cohort?: Cohort | undefined;
  readonly tableOne?: TableOne | undefined;
  readonly survivalCurves?: readonly SurvivalCurves[] | undefined;
  /** The models of the analysis plan, or else one model on all columns. */
  readonly models?:
    | readonly (StudyModel & { readonly crossValidation?: Omit<SummedMetrics, 'loss'> })[]
    | undefined;
  /** Without a plan: the model of a label with two classes or a number. */
  readonly regression?: PooledRegression | undefined;
  /** Of the trained model, on the validation rows. */
  readonly metrics?: (SummedMetrics & { readonly round: number }) | undefined;
}
