/** Whether this machine can found a run, and run the peer that the options ask for. */

import type { Role, RunSizes } from '@murmuration/base';
import { tooLargeError } from '../prepare/model-size.ts';
import { warn } from './progress.ts';
import type { Request } from './request.ts';

/** The role of the peer that `murmur train` starts; `murmur init` starts none. */
export function roleIn({ data, role, trainer }: Request): Role | undefined {
  if (role === 'observer') return role;
  if (!data) return undefined;
  return trainer ? 'external-trainer' : 'training';
}

/** Throws `RunError` `model-too-large`. A run that only other machines can train is founded, with a warning. */
export async function checkMachine(
  sizes: RunSizes,
  options: Request,
  likely: Role = 'training',
): Promise<void> {
  const { machineRoom, misfitInWords } = await import('@murmuration/peer');
  const room = machineRoom(options.directory);
  const role = roleIn(options);
  const misfit = misfitInWords(sizes, role, room);
  if (misfit) throw tooLargeError('The model', sizes.parameters + sizes.frozenValues, misfit);
  const warning = role ? undefined : misfitInWords(sizes, likely, room);
  if (warning)
    warn(
      options,
      `\`murmur start ${likely === 'training' ? '--data' : '--trainer'}\` will refuse this run on this machine: ${warning}`,
    );
}
