import { EngineError } from '@murmuration/base';
import { checkJobOptions } from './check-jobs.ts';
import { PeerError } from './errors.ts';
import { type PeerConfig, takesJobs, trainsWith } from './peer-config.ts';

function problemOf({ trainer, launch }: PeerConfig, platform: NodeJS.Platform): string | undefined {
  if (trainer === null)
    return launch === null
      ? undefined
      : 'launch: there is no trainer to launch. Add one, such as --trainer torch.';
  if (platform === 'win32')
    return 'trainer: an external trainer needs Linux or macOS, because it connects through a Unix socket. Pass --no-trainer.';
  return undefined;
}

/** Throws `PeerError` `bad-settings` where a program cannot train for this peer. */
export function checkTrainer(config: PeerConfig, platform: NodeJS.Platform = process.platform): void {
  if (takesJobs(config)) checkJobOptions(config);
  const problem = trainsWith(config) ? problemOf(config, platform) : undefined;
  if (problem) throw new PeerError(problem, { code: 'bad-settings' });
}

/** Rethrows an engine's error. Whether a trainer can clip shows only once it runs, and is a matter of settings, too. */
export function refuseTrainerWithoutClip(error: unknown): never {
  if (!(error instanceof EngineError) || error.facts.lacks !== 'clip') throw error;
  throw new PeerError(`trainer: ${error.message}`, { code: 'bad-settings' }, { cause: error });
}
