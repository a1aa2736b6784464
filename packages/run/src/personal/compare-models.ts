/**
 * Compares what an owner has after joining, the personal model, with what it could have alone. The baseline gets the same
 * fine-tuning, from its best checkpoint: otherwise more steps, or a baseline that has overfitted, would pass for a gain.
 */
import { join } from 'node:path';
import { unitOf } from '@murmuration/base';
import { agreedModel, personalFolder, personalModelCaveat } from '@murmuration/peer';
import type { LocalModel } from '@murmuration/system';
import { generationThreads } from '../chat/chosen-model.ts';
import { RunError } from '../errors.ts';
import { baselineCheckpoints } from './baseline/train-alone.ts';
import { compared, comparedSamplesMin } from './defaults.ts';
import { bytesOf, load } from './fine-tune.ts';
import { gainOver, meanLoss, verdictOf } from './paired-difference.ts';
import type { CompareOptions, ModelComparison, PersonalOptions } from './personal.ts';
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

/** Too few samples are refused here, before anything is trained. */
async function baseSamples(workshop: Workshop, { data }: CompareOptions) {
  return workshop.withEngine(async (engine, { run }) => {
    const chosen = { ...(data && { data }), bytesMax: await bytesOf(engine, run, compared) };
    const base = await engine.evaluateSamples('initial', chosen);
    if (base.length >= comparedSamplesMin) return { chosen, base };
    const sample =
      run.data.kind === 'text'
        ? `A sample is a conversation, or up to ${run.data.context} tokens of text. `
        : '';
    throw new RunError(
      `Your held-out data are too few to tell whether joining paid off: a comparison needs ${comparedSamplesMin} samples, and has ${base.length}. ` +
        sample +
        'Pass --data with more text or rows that no peer has trained on.',
      { code: 'no-data', directory: workshop.peer.store.directory },
    );
  });
}

export const compareModels = (options: CompareOptions): Promise<ModelComparison> =>
  inWorkshop(options, async (workshop) => {
    options.onProgress?.({ kind: 'evaluating', share: 0 });
    const { chosen, base } = await baseSamples(workshop, options);
    // If the peer is still training, this order gives the baseline the later steps.
    const own = await personalModel(workshop);
    const { store, run: settings } = workshop.peer;
    const round = (await agreedModel(store, settings))?.round ?? store.lastHeight() ?? own.round;
    const lone = await aloneModel(workshop, options);
    const caveat = await personalModelCaveat(options.directory);
    return workshop.withEngine(async (engine, { run, scratch }) => {
      const samples = [base];
      for (const model of [lone, await sharedModel(workshop, round, scratch), own]) {
        options.signal?.throwIfAborted();
        options.onProgress?.({ kind: 'evaluating', share: samples.length / 4 });
        await load(engine, model);
        samples.push(await engine.evaluateSamples('common', chosen));
      }
      const [, alone = [], shared = [], personal = []] = samples;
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
