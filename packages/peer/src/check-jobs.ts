/** What a peer cannot promise of attached jobs is refused. */
import type { RunConfig } from '@murmuration/base';
import { jobFolderOf } from '@murmuration/trainer';
import { PeerError } from './errors.ts';
import { type PeerConfig, takesJobs, trainsWith } from './peer-config.ts';

const refuse = (problem: string): never => {
  throw new PeerError(problem, { code: 'bad-settings' });
};

const firstOf = (uses: Readonly<Record<string, unknown>>): string | undefined =>
  Object.keys(uses).find((name) => uses[name]);

/** Throws `PeerError` `bad-settings`. */
export function checkJobOptions(config: PeerConfig): void {
  if (!jobFolderOf(config.trainer) || config.trainer?.length !== 1)
    refuse(
      'trainer: expected attach:FOLDER. Quote a folder with spaces, as in --trainer "attach:\'my jobs\'".',
    );
  const unenforced = firstOf({
    '--privacy': config.privacy,
    '--no-memorize': config.memorize === false,
    '--exclude': config.exclude?.length,
    '--include': config.include?.length,
    '--field': config.field,
    '--prompt-field': config.promptField,
    '--answer-field': config.answerField,
    '--speaker': config.speaker,
    '--languages': config.languages,
    '--sent-mail': config.sentMail,
    '--no-sent-mail': config.sentMail === false,
    '--contact-details': config.contactDetails,
    '--confirm-scale': config.confirmScale,
    '--data': config.data.length,
  });
  if (unenforced)
    refuse(
      `Cannot use ${unenforced} with an attached job: the job chooses its data and steps, so the peer cannot enforce it. ` +
        'Use --trainer torch. To attach a job without it, omit it; if it is saved, use a new data directory.',
    );
  const idle = firstOf({
    '--launch': config.launch,
    '--patience': config.patience,
    '--set': config.set,
    '--pool': config.pool,
  });
  if (idle)
    refuse(`Cannot use ${idle} with an attached job: the peer starts no trainer, and has no data. Omit it.`);
}

/** Throws `PeerError` `bad-settings`. */
export function checkJobRun(run: RunConfig, config: PeerConfig): void {
  if (!takesJobs(config)) {
    if (run.data.kind === 'own' && (trainsWith(config) || config.evaluate.length > 0))
      refuse(
        'This run has no graph, so the peer cannot compute on data. Pass --trainer attach:FOLDER, or --observer.',
      );
    return;
  }
  const need = firstOf({
    'differential privacy': run.privacy?.asked,
    'the recipe of `murmur train`': run.trusted ?? run.fineTuning,
    pools: run.pools,
    parts: run.partOf ?? run.delta.localFrom,
  });
  if (need)
    refuse(
      `Cannot attach a job to this run: it uses ${need}, which the peer cannot add to your training loop. Use --trainer torch with --data.`,
    );
}
