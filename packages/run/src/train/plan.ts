/**
 * The planner. Settings are merged here, each overriding those before it: the defaults of `init`, the terms of membership
 * and length, the task's recipe, the request, what the model fixes, and `set`.
 */

import { peerIdOf, type RunConfig, second } from '@murmuration/base';
import type { TextSurvey } from '@murmuration/documents';
import { modelNameOf } from '@murmuration/models';
import { checkPatterns, protectionWarnings } from '@murmuration/peer';
import { type Owner, type RecipeValue, recipeWarnings } from '@murmuration/recipe';
import { keepingTokenizer } from '@murmuration/tokenizer';
import { factsOf } from '@murmuration/training';
import { combine } from '../create/combine.ts';
import { settledDataPaths } from '../create/data-paths.ts';
import { foundOptions, foundWith } from '../create/found-options.ts';
import { refuseIdleSettings } from '../create/idle-settings.ts';
import { roleIn } from '../create/machine-check.ts';
import { warn } from '../create/progress.ts';
import type { Request } from '../create/request.ts';
import { flagOf, type NamedWeights, withDefaults } from '../create/settings.ts';
import { withAdapterOverrides } from '../create/training-request.ts';
import { badOption } from '../errors.ts';
import { checkedDraft } from '../govern/found.ts';
import { rememberBaseModel } from './base-model.ts';
import { idleMemorize } from './memorizing-notices.ts';
import { planWarnings } from './plan-warnings.ts';
import { checkAdapterOverrides, plannedRecipe } from './planned-recipe.ts';
import { balancedWeights } from './recipes/balanced-weights.ts';
import type { PlanFacts } from './recipes/plan-facts.ts';
import { checkSitesModel, checkSitesRequest, maskedRecipe, studyOf } from './recipes/sites.ts';
import { termsOf, withBestRound } from './recipes/terms.ts';
import { type TaskName, taskNameOf, tasks } from './tasks/tasks.ts';

/** What `train` does with a request. Only `planTraining` adds the findings. */
export interface TrainingPlan extends PlanFacts, Omit<TextSurvey, 'warnings'> {
  /** `resume` if the data directory has the run already. */
  readonly task: TaskName | 'resume';
  readonly classWeights?: NamedWeights;
  /** Of a new run: the values that apply to this peer, by the keys of `set`. */
  readonly recipe?: Readonly<Record<string, RecipeValue>>;
  /** The settings that all peers see. Until the run exists, its nonce, first founder and hashes of weights are placeholders. */
  readonly run: RunConfig;
}

interface NewRun {
  preview(): Promise<TrainingPlan>;
  create(): Promise<TrainingPlan>;
}

const nameLengthMax = 64;
const transformerSettings = ['width', 'layers', 'heads', 'parts', 'vocabulary', 'texts'] as const;

export const runNameOf = (model: string): string => modelNameOf(model).slice(0, nameLengthMax);

function checkBeforeDownload(request: Request, task: TaskName): void {
  if (!roleIn(request))
    throw badOption(
      task === 'pretrain'
        ? `There is no run to resume in ${request.directory}. To start one, pass --data, and a model to fine-tune it: ` +
            'murmur train HuggingFaceTB/SmolLM2-135M-Instruct --data ~/notes'
        : 'There is no training data. Pass --data FILE or a folder, or --observer if only other peers train.',
    );
  if (!['pretrain', 'fine-tune', 'part', 'onnx'].includes(task)) checkPatterns(task, request);
  if (request.replay && task !== 'fine-tune' && task !== 'part')
    throw badOption('--replay requires a pretrained language model, whose abilities it keeps. Omit it.');
  if (request.multiLabel && task !== 'encoder' && task !== 'image-encoder')
    throw badOption(
      'Cannot predict several labels with this model: only a pretrained text or image model can, as in murmur train ' +
        'sentence-transformers/all-MiniLM-L6-v2 --data FILE --label COLUMN. Otherwise train one run for each label.',
    );
  const stray = task !== 'pretrain' && transformerSettings.find((key) => key in request);
  if (stray)
    throw badOption(
      `Cannot use ${flagOf(stray)} here: it describes a language model that is trained from scratch. Omit it, or pass only text with --data.`,
    );
}

function withShortestRounds(facts: PlanFacts, { pools, rounds }: RunConfig): PlanFacts {
  if (!facts.estimate || !pools) return facts;
  const seconds = Math.max(facts.estimate.seconds, (rounds * pools.roundMs) / second);
  return { ...facts, estimate: { ...facts.estimate, seconds } };
}

export async function planNewRun(given: Request, workspace: string): Promise<NewRun> {
  const request = combine(given);
  const task = await taskNameOf(request);
  checkBeforeDownload(request, task);
  checkSitesRequest(request, task);
  const terms = { ...termsOf(request), ...(request.model && { name: runNameOf(request.model) }) };
  const {
    model,
    recipe,
    fixed,
    facts,
    trunk,
    found = foundWith,
  } = await keepingTokenizer(() => tasks[task].prepare(request, workspace));
  const known = factsOf(model.graph, facts.study);
  checkAdapterOverrides(request, known);
  const study = studyOf(request, model);
  checkSitesModel(request, model, study);
  checkPatterns(model.data.kind, request);
  const classWeights =
    request.classWeights === 'balanced' ? await balancedWeights(model, request) : request.classWeights;
  const weights = classWeights && { classWeights };
  const usual = { ...terms, ...recipe };
  const chosen = {
    ...(request.sites ? maskedRecipe(usual, model.data.kind === 'text') : usual),
    ...request,
    ...fixed,
    ...weights,
  };
  refuseIdleSettings(request, withDefaults(chosen));
  for (const warning of planWarnings(task, request, chosen)) warn(request, warning);
  const options = { ...withBestRound(await foundOptions(chosen, model, trunk), model), study };
  request.signal?.throwIfAborted();
  const ownerIn = ({ founders: [self] }: RunConfig): Request & Owner => ({
    ...request,
    ...(facts.memorize !== undefined && { memorize: facts.memorize }),
    self,
  });
  const planOf = (run: RunConfig): TrainingPlan => ({
    task,
    ...withShortestRounds(facts, run),
    ...weights,
    ...(facts.train && { train: withAdapterOverrides(facts.train, request.set) }),
    recipe: plannedRecipe(run, ownerIn(run), known),
    run,
  });
  return {
    async preview() {
      const { run } = await checkedDraft(options, peerIdOf(new Uint8Array(32)));
      // Otherwise the peer warns.
      for (const warning of await protectionWarnings({
        ...request,
        data: settledDataPaths(request.data ?? []),
      }))
        warn(request, warning);
      for (const warning of [...(facts.studyWarnings ?? []), ...recipeWarnings(run, ownerIn(run), known)])
        warn(request, warning);
      if (request.memorize && request.data && !facts.study)
        warn(
          request,
          idleMemorize(
            run.fineTuning !== undefined,
            facts.studyObstacle ?? 'differential privacy turns study material off',
          ),
        );
      return planOf(run);
    },
    async create() {
      const { run } = await found(options, request);
      if (request.model && chosen.model) rememberBaseModel(request.directory, request.model, chosen.model);
      return planOf(run);
    },
  };
}
