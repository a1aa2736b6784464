import { thisRelease } from '@murmuration/base';
import { Command } from 'commander';
import { addAlone } from './commands/alone.ts';
import { addBackup } from './commands/backup.ts';
import { addBest } from './commands/best.ts';
import { addChat } from './commands/chat.ts';
import { addCompletion } from './commands/completion.ts';
import { addData } from './commands/data.ts';
import { addDemo } from './commands/demo.ts';
import { addDoctor } from './commands/doctor.ts';
import { addEval } from './commands/eval.ts';
import { addExclude } from './commands/exclude.ts';
import { addExport } from './commands/export.ts';
import { addExtend } from './commands/extend.ts';
import { addGenerate } from './commands/generate.ts';
import { addId } from './commands/id.ts';
import { addInit } from './commands/init.ts';
import { addInvite } from './commands/invite.ts';
import { addJoin } from './commands/join.ts';
import { addLeave } from './commands/leave.ts';
import { addLimits } from './commands/limits.ts';
import { addLink } from './commands/link.ts';
import { addLog } from './commands/log.ts';
import { addModel } from './commands/model.ts';
import { addPage } from './commands/page.ts';
import { addPause } from './commands/pause.ts';
import { addPolicy } from './commands/policy.ts';
import { addProve } from './commands/prove.ts';
import { addRecover } from './commands/recover.ts';
import { addRelease } from './commands/release.ts';
import { addRestore } from './commands/restore.ts';
import { addResume } from './commands/resume.ts';
import { addSent } from './commands/sent.ts';
import { addServe } from './commands/serve.ts';
import { addService } from './commands/service.ts';
import { addSimulate } from './commands/simulate.ts';
import { addStart } from './commands/start.ts';
import { addStatus } from './commands/status.ts';
import { addTrainer } from './commands/trainer.ts';
import { addVerify } from './commands/verify.ts';
import { addTrain } from './train/command.ts';

/** In the order in which a newcomer meets them. */
const commands = [
  addTrain,
  addJoin,
  addDemo,
  addInit,
  addStart,
  addLink,
  addStatus,
  addPage,
  addLimits,
  addPause,
  addResume,
  addService,
  addBackup,
  addRestore,
  addDoctor,
  addLog,
  addSent,
  addPolicy,
  addBest,
  addAlone,
  addVerify,
  addProve,
  addEval,
  addGenerate,
  addChat,
  addServe,
  addExport,
  addModel,
  addData,
  addTrainer,
  addId,
  addInvite,
  addExtend,
  addRelease,
  addExclude,
  addRecover,
  addLeave,
  addCompletion,
  addSimulate,
];

/**
 * Commander suggests what is spelled alike, such as `start` for `stat`. Whoever types a beginning means what begins so.
 */
export function refuseBeginning(program: Command, [typed = '']: readonly string[]): void {
  const names = program.commands.map((command) => command.name()).filter((name) => name.startsWith(typed));
  if (typed === '' || names.length === 0 || names.includes(typed)) return;
  const meant = names.length === 1 ? names[0] : `one of ${names.join(', ')}`;
  program.error(`error: unknown command '${typed}'\n(Did you mean ${meant}?)`);
}

/** The command line with all its commands. */
export function createProgram(): Command {
  const program = new Command('murmur')
    .description('Train one common model with other peers, each on data that never leaves it. No server.')
    .version(thisRelease.version)
    .showHelpAfterError('(see --help)')
    .exitOverride()
    .addHelpText(
      'after',
      `
First steps:
  murmur train MODEL --data chats.jsonl    fine-tune an open model; prints a link
  murmur join LINK --data ~/texts          train along
  murmur chat                              talk to the model
  murmur demo                              four peers on this machine teach one model
  murmur init --store my-run               found a run and get its link
  murmur link                              the link for others
  murmur status · murmur log               where the run is, who contributed what
  murmur doctor                            can others reach this peer, and what helps`,
    );
  for (const add of commands) add(program);
  return program;
}
