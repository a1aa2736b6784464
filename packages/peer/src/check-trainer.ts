import { EngineError } from '@murmuration/engine';
import { PeerError } from './errors.ts';
import { type PeerConfig, trainsWith } from './peer-config.ts';

function problemOf({ trainer, launch }: PeerConfig, platform: NodeJS.Platform): string | undefined {
  if (trainer === null)
    return launch === null
      ? undefined
      : 'launch: expected the trainer that it starts, too, such as --trainer torch; got none';
  if (platform === 'win32')
    return 'trainer: expected Linux or macOS, since peer and trainer speak by a Unix socket: leave it out here (--no-trainer)';
  return undefined;
}

/** Throws `PeerError` `bad-settings` where a program cannot train for this peer. */
export function checkTrainer(config: PeerConfig, platform: NodeJS.Platform = process.platform): void {
  const problem = trainsWith(config) ? problemOf(config, platform) : undefined;
  if (problem) throw new PeerError(problem, { code: 'bad-settings' });
}

/** Rethrows an engine's error. Whether a trainer can clip shows only once it runs, and is a matter of settings, too. */
export function refuseTrainerWithoutClip(error: unknown): never {
  if (!(error instanceof EngineError) || error.facts.lacks !== 'clip') throw error;
  throw new PeerError(`trainer: ${error.message}`, { code: 'bad-settings' }, { cause: error });
}
