import { checkPlan } from '@murmuration/peer';
import { notify } from '../../create/progress.ts';
import { badOption } from '../../errors.ts';
import { withDuration } from '../../prepare/with-duration.ts';
import { prepareTable, table } from './table.ts';
import type { Task } from './task.ts';

export const survival: Task = {
  matches: ({ duration, horizon }) => (duration ?? horizon) !== undefined,
  async prepare(request) {
    if (request.duration === undefined || !table.matches(request))
      throw badOption(
        'Cannot train a survival model: it needs an event and a duration, and no base model. ' +
          'Use murmur train --data FILE --label EVENT --duration TIME.',
      );
    const allowsCompeting = request.plan !== undefined && !checkPlan(request.plan).training;
    return prepareTable(request, (data, leftOut) =>
      withDuration(data, leftOut, { ...request, allowsCompeting }, (warning) => notify(request, warning)),
    );
  },
};
