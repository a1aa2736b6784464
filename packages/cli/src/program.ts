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
import { helpFormat } from './help-format.ts';
import { addPart } from './parts/command.ts';
import { addPredict } from './predict/command.ts';
import { printError } from './print-error.ts';
import { addTrain } from './train/command.ts';

/** The headings of `murmur --help` with their commands, the everyday ones first. */
const groups: Readonly<Record<string, readonly ((program: Command) => void)[]>> = {
  'Train a model:': [addTrain, addJoin, addStart, addInit, addPart, addLink, addDemo],
  'Use and evaluate the model:': [
    addChat,
    addGenerate,
    addServe,
    addPredict,
    addExport,
    addEval,
    addBest,
    addAlone,
  ],
  'Monitor and audit:': [addStatus, addPage, addDoctor, addLog, addSent, addVerify, addProve],
  'Manage this peer, or a run that you founded:': [
    addPause,
    addResume,
    addLimits,
    addService,
    addBackup,
    addRestore,
    addPolicy,
    addId,
    addLeave,
    addInvite,
    addExclude,
    addExtend,
    addRelease,
    addRecover,
  ],
  'Tools:': [addData, addModel, addTrainer, addSimulate, addCompletion],
};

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
    .description('Peer-to-peer federated training of one shared model, without a server.')
    .version(thisRelease.version, '-V, --version', 'print the version')
    .helpOption('-h, --help', 'print help')
    .configureHelp(helpFormat)
    .configureOutput({ outputError: (text) => printError(text.trimEnd()) })
    .showHelpAfterError('(see --help)')
    .exitOverride();
  for (const [heading, commands] of Object.entries(groups)) {
    program.commandsGroup(heading);
    for (const add of commands) add(program);
  }
  return program.helpCommand('help [command]', 'show the options and examples of a command');
}
