import type { RunModel } from '@murmuration/peer';
import type { Trunk } from '@murmuration/protocol';
import type { Request } from '../../create/request.ts';
import type { TaskSettings } from '../../create/settings.ts';
import type { FoundedRun, FoundOptions } from '../../govern/found.ts';
import type { PlanFacts } from '../recipes/plan-facts.ts';

/** One kind of job: how it is recognized, its model, and its recipe. */
export interface Task {
  matches(request: Request): boolean | Promise<boolean>;
  /**
   * Gets only requests that match, and refuses data that the founder's peer would refuse. It may write to `workspace` alone:
   * the data directory, or a temporary one in a dry run.
   */
  prepare(request: Request, workspace: string): Promise<PreparedTask>;
}

export interface PreparedTask {
  readonly model: RunModel;
  /** The request overrides these settings. */
  readonly recipe: TaskSettings;
  /** These override the request, because the model decides them: a fixed batch size, or the path of its file. */
  readonly fixed?: TaskSettings;
  readonly facts: PlanFacts;
  readonly trunk?: Trunk;
  /** Replaces `foundWith`. */
  found?(options: FoundOptions, request: Request): Promise<FoundedRun>;
}
