/**
 * Compares what an owner has after joining, the personal model, with what it could have alone. The baseline gets the same
 * fine-tuning, from its best checkpoint: otherwise more steps, or a baseline that has overfitted, would pass for a gain.
 */
import { join } from 'node:path';
import { unitOf } from '@murmuration/base';
import type { SampleLoss } from '@murmuration/evaluator/internal';
import { type LocalModel, personalFolder, personalModelCaveat } from '@murmuration/peer/internal';
import { generationThreads } from '../chat/chosen-model.ts';
import { RunError } from '../errors.ts';
import { baselineCheckpoints } from '../monitor/baseline/train-alone.ts';
import { compared } from './defaults.ts';
import { bytesOf, load } from './fine-tune.ts';
import { gainOver, meanLoss, verdictOf } from './paired-difference.ts';
import type { ModelComparison, PersonalOptions } from './personal.ts';
import { inWorkshop, personalModel, sharedModel } from './train-personal.ts';
import type { Workshop } from './workshop.ts';

async function aloneModel(workshop: Workshop, options: PersonalOptions): Promise<LocalModel> {
  const { directory, threads = generationThreads(), signal, onProgress } = options;
  const checkpoints = await baselineCheckpoints({
    directory,
    threads,
    ...(signal && { signal }),
    onNews(news) {
      if (news.kind === 'reading') onProgress?.(news);
      if (news.kind === 'trained') onProgress?.({ kind: 'baseline', share: news.round / news.newest });
    },
  });
  signal?.throwIfAborted();
  const starts = checkpoints.filter((each) => workshop.isIntact(each));
  if (starts.length === 0)
    throw new RunError(
      `Cannot compare: the ledger in ${directory} has no contribution of this peer, so there is no local-only baseline. ` +
        'Let the peer train first. A volunteer of a pool can compare models with `murmur eval --personal`.',
      { code: 'no-data', directory },
    );
  return workshop.tuned({
    kind: 'alone',
    path: join(personalFolder(directory), 'alone'),
    from: starts.map(({ tensors }) => tensors),
    starts: async () => starts,
    facts: {},
  });
}

export const compareModels = (options: PersonalOptions): Promise<ModelComparison> =>
  inWorkshop(options, async (workshop) => {
    // If the peer is still training, this order gives the baseline the later steps.
    const { round, ...own } = await personalModel(workshop);
    const lone = await aloneModel(workshop, options);
    const caveat = await personalModelCaveat(options.directory);
    return workshop.withEngine(async (engine, { run, scratch }) => {
      const bytesMax = await bytesOf(engine, run, compared);
      const models = [undefined, lone, await sharedModel(workshop, round, scratch), own];
      const samples: (readonly SampleLoss[])[] = [];
      for (const model of models) {
        options.signal?.throwIfAborted();
        options.onProgress?.({ kind: 'evaluating', share: samples.length / models.length });
        if (model) await load(engine, model);
        samples.push(await engine.evaluateSamples(model ? 'common' : 'initial', bytesMax));
      }
      const [base = [], alone = [], shared = [], personal = []] = samples;
      const difference = gainOver(alone, personal);
      return {
        round,
        unit: unitOf(run),
        samples: personal.length,
        losses: {
          base: meanLoss(base),
          alone: meanLoss(alone),
          shared: meanLoss(shared),
          personal: meanLoss(personal),
        },
        ...difference,
        verdict: verdictOf(difference),
        ...(caveat && { caveat }),
      };
    });
  });
