import { dataSettingsOf } from '@murmuration/base';
import { surveyTexts } from '@murmuration/documents';
import { checkPatterns, settledPatterns } from '@murmuration/peer';
import { notify } from '../create/progress.ts';
import type { PeerRequest } from '../create/request.ts';
import type { TrainingPlan } from './plan.ts';
import { savedIn, settledInitOf } from './start-peer.ts';

/** Adds to the plan of a dry run what its peer would find in the text. */
export async function withFindings(plan: TrainingPlan, request: PeerRequest): Promise<TrainingPlan> {
  const { kind } = plan.run.data;
  checkPatterns(kind, request);
  if (kind !== 'text') return plan;
  const [saved, { config }] = [savedIn(request.directory), await settledInitOf(request)];
  const settings = { ...saved, ...config, ...settledPatterns(config, saved) };
  if (settings.role === 'observer') return plan;
  const { warnings = [], ...found } = await surveyTexts(
    settings.data ?? [],
    dataSettingsOf(settings),
    settings.privacy?.unit,
  );
  for (const warning of warnings) notify(request, `Warning: ${warning}`);
  return { ...plan, ...found };
}
