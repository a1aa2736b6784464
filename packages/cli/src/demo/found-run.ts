import { textModel } from '@murmuration/peer';
import { type FoundedRun, type FoundOptions, found, peerOf } from '@murmuration/run';
import { openStore } from '@murmuration/store';
import { model, training } from './defaults.ts';

/** The demo's run but for its founders. */
export const demoRun = (rounds: number): Omit<FoundOptions, 'directory' | 'coFounders'> => ({
  name: 'demo',
  rounds,
  model: textModel(model),
  ...training,
});

/** Makes one founder's key in each folder, and their run; the first folder holds its settings and its graph. */
export async function foundRun(
  [directory = '', ...others]: readonly string[],
  options: Omit<FoundOptions, 'directory' | 'coFounders'>,
): Promise<FoundedRun> {
  const founded = await found({ ...options, directory, coFounders: others.map(peerOf) });
  for (const other of others) openStore({ directory: other, runId: founded.runId }).close();
  return founded;
}
