/**
 * Whether a peer can take part, and what keeps it from that: the way to the others, and the machine. While the folder's
 * peer runs its newest status tells; else a node of our own looks for some seconds. Nothing is written.
 */
import { existingStore, processUsing, type Store } from '@murmuration/store';
import { RunError } from '../errors.ts';
import type { DiagnoseOptions, Diagnosis, Folder, NetworkDiagnosis, TrainerDiagnosis } from './diagnosis.ts';

/**
 * Checks whether the machine, the network and optionally a trainer allow a peer to participate. Throws `RunError`
 * `other-run` if the link and the data directory belong to different runs, and store and network errors.
 */
export async function diagnose(options: DiagnoseOptions): Promise<Diagnosis> {
  const { directory, link } = options;
  using store = existingStore(directory);
  const folder = store && (await folderOf(store));
  const runId = store?.lineage()[0]?.runId;
  if (runId && link && link.runId !== runId)
    throw new RunError(
      `${directory} belongs to run ${runId}, but the link is for run ${link.runId}. ` +
        'Choose another data directory; it need not exist yet.',
      { code: 'other-run', directory, expected: runId, got: link.runId },
    );
  const { lookAtNetwork } = await import('./look-at-network.ts');
  const { lookAtMachine } = await import('./look-at-machine.ts');
  const network = await lookAtNetwork(folder, options);
  const machine = await lookAtMachine(directory, folder);
  const trainer = await lookAtTrainer(options);
  return {
    ok: [machine, network, trainer].every((findings) => !findings || isOk(findings)),
    directory,
    machine,
    ...(network && { network }),
    ...(trainer && { trainer }),
  };
}

async function lookAtTrainer(options: DiagnoseOptions): Promise<TrainerDiagnosis | undefined> {
  if (!options.trainer) return undefined;
  options.onTrainerTest?.();
  const { testTrainer } = await import('./test-trainer.ts');
  return testTrainer(options.trainer, options.signal);
}

const isOk = (findings: Diagnosis['machine'] | NetworkDiagnosis | TrainerDiagnosis): boolean =>
  Object.values(findings).every((finding: unknown) => (finding as { verdict?: string }).verdict !== 'bad');

async function folderOf(store: Store): Promise<Folder> {
  const { lastStatus } = await import('@murmuration/peer');
  const saved = lastStatus(store);
  return {
    store,
    isRunning: processUsing(store.directory) !== undefined,
    last: saved && { status: saved.status, ageMs: Math.max(0, Date.now() - saved.timeMs) },
  };
}
