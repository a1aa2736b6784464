import { defaultRendezvous } from '@murmuration/network';
import { consentedNodes } from '@murmuration/peer';
import { isPrivateRun } from '../create/private-data.ts';
import type { Request } from '../create/request.ts';
import { modelRendezvous } from '../parts/model-rendezvous.ts';
import type { TrainingPlan } from './plan.ts';
import { isLink } from './recipes/choose-trunk.ts';

/** The rendezvous nodes that a run gets unasked. Only a new language or speech model has any, and a later part has its model's. */
export function firstRendezvous(request: Request, task: TrainingPlan['task']): readonly string[] {
  if (isPrivateRun(request) || !['fine-tune', 'pretrain', 'part', 'speech'].includes(task)) return [];
  const { model, part } = request;
  const isLaterPart = part && (model === undefined ? part.from === undefined : isLink(model));
  return consentedNodes({
    ...request,
    hasNewSites: Boolean(request.sites),
    bootstrap: isLaterPart ? modelRendezvous(request) : [defaultRendezvous],
  });
}
