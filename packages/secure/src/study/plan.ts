/** A run's analysis plan by the numbers of its variables, or the analyses of a run without one. */
import type { AnalysisPlan } from '@murmuration/base';
import { termsMax } from '../queries/defaults.ts';
import { allCovariatesOf, type Covariate, familyOf, possibleTermsOf } from '../queries/design.ts';
import { type Condition, type Table, variablesOf, type Where } from '../queries/variables.ts';

export type ModelTerms = Omit<AnalysisPlan['models'][number], 'covariates'>;

export interface PlannedModel {
  readonly stated: ModelTerms;
  readonly covariates: readonly Covariate[];
  readonly subgroup: Where;
  /** The variables that its rows must have. */
  readonly needed: readonly number[];
}

export interface Plan {
  readonly models: readonly PlannedModel[];
  readonly groupBy: number;
  readonly curves: readonly number[];
}

export const modelOfAllColumns: ModelTerms = {
  name: 'all columns',
  missing: 'indicator',
  adjustForSite: false,
  subgroup: [],
};

export function planOf(data: Table): Plan {
  const plan = data.study?.plan;
  if (!plan) {
    const model = { stated: modelOfAllColumns, covariates: allCovariatesOf(data), subgroup: [], needed: [] };
    return {
      models: familyOf(data) && possibleTermsOf(data) <= termsMax ? [model] : [],
      groupBy: 0,
      curves: [],
    };
  }
  const variables = variablesOf(data);
  const indexOf = (column: string): number => variables.findIndex(({ name }) => name === column);
  function conditionOf({ column, levels, ...bounds }: ModelTerms['subgroup'][number]): Condition {
    const variable = variables[indexOf(column)];
    const categories = variable && 'categories' in variable ? variable.categories : [];
    return {
      variable: indexOf(column),
      ...bounds,
      ...(levels && { levels: levels.map((level) => categories.indexOf(level)) }),
    };
  }
  const groupBy = indexOf(plan.groupBy ?? data.label.name);
  return {
    models: plan.models.map(({ covariates, ...stated }) => ({
      stated,
      covariates: covariates.map(({ column, ...choice }) => ({ variable: indexOf(column), ...choice })),
      subgroup: stated.subgroup.map(conditionOf),
      needed: [...stated.subgroup, ...(stated.missing === 'indicator' ? [] : covariates)].map(({ column }) =>
        indexOf(column),
      ),
    })),
    groupBy,
    curves: data.survival ? (plan.curves?.map(indexOf) ?? [groupBy]).filter((variable) => variable > 0) : [],
  };
}
