import { delimiter } from 'node:path';
import { pythonFolder } from './shipped.ts';

/** A trainer as people name it, in words. */
export interface TrainerChoice {
  /** `torch` and options of the trainer that comes along, or any other program with its words. */
  readonly program: readonly string[];
  /** What starts the program: in the place of `python3`, or before a program of one's own. */
  readonly launch?: readonly string[] | undefined;
}

/** What a process is started with. */
export interface TrainerCommand {
  /** The program, then its arguments: no shell reads them. */
  readonly command: readonly string[];
  /** Added to that of the process which starts it. */
  readonly environment?: Readonly<Record<string, string>> | undefined;
}

/** Lets Python find the package that comes along, before others of that name. */
export const pythonEnvironment = (
  before: string | undefined = process.env.PYTHONPATH,
): Readonly<Record<string, string>> => ({
  PYTHONPATH: before ? `${pythonFolder}${delimiter}${before}` : pythonFolder,
});

/** Whether that is the trainer that comes along. */
export const isTorch = ({ program }: Pick<TrainerChoice, 'program'>): boolean => program[0] === 'torch';

/** The command line of a trainer. */
export function trainerCommand({ program, launch }: TrainerChoice): TrainerCommand {
  if (!isTorch({ program })) return { command: [...(launch ?? []), ...program] };
  return {
    command: [...(launch ?? ['python3']), '-m', 'murmuration_trainer', ...program.slice(1)],
    environment: pythonEnvironment(),
  };
}

export const attachPrefix = 'attach:';

/** The shared folder of the trainer `attach:FOLDER`, for which the peer starts no program. */
export const jobFolderOf = (program: readonly string[] | null | undefined): string | undefined =>
  program?.[0]?.startsWith(attachPrefix) ? program[0].slice(attachPrefix.length) : undefined;
