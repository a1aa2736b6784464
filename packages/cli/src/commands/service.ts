import { spawnSync } from 'node:child_process';
import {
  accessSync,
  constants,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { homedir, tmpdir, userInfo } from 'node:os';
import { dirname, join } from 'node:path';
import { statusOf } from '@murmuration/run';
import type { Command } from 'commander';
import { entryFile } from '../entry-file.ts';
import { CliError } from '../errors.ts';
import { exitCodes } from '../exit-codes.ts';
import { printError } from '../print-error.ts';
import { environmentFileOf, proxyVariables, replaceEnvironmentFile } from '../service/environment-file.ts';
import { launchdPlan } from '../service/launchd.ts';
import { currentUser, ownerOf } from '../service/owner.ts';
import type { Plan, ServiceInit, Step } from '../service/service.ts';
import { systemdPlan } from '../service/systemd.ts';
import { taskPlan } from '../service/task-scheduler.ts';
import { commandLine } from '../words/command-line.ts';
import { withSentence } from '../words/remedy.ts';
import { withStore } from './options.ts';

interface ServiceOptions {
  readonly store: string;
  readonly system: boolean;
}

const planners: Readonly<Partial<Record<NodeJS.Platform, (init: ServiceInit) => Plan>>> = {
  linux: systemdPlan,
  darwin: launchdPlan,
  win32: taskPlan,
};

function planFor({ store, system: isOfSystem }: ServiceOptions, nodeOptions: readonly string[] = []): Plan {
  const planner = planners[process.platform];
  if (!planner)
    throw new CliError(
      `Cannot manage a service on ${process.platform}: only systemd, launchd and the Windows Task Scheduler are supported.`,
      {
        code: 'bad-option',
      },
    );
  return planner({
    store,
    isOfSystem,
    user: isOfSystem ? ownerOf(store) : currentUser(),
    home: homedir(),
    userId: userInfo().uid,
    program: [process.execPath, ...nodeOptions, entryFile],
  });
}

/** Runs a step, and returns what it prints. */
function take({ file, ...step }: Step, plan: Plan): string {
  if (!file) return run(step, plan);
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-'));
  try {
    const path = join(folder, plan.name);
    writeFileSync(path, file);
    return run({ ...step, command: [...step.command, path] }, plan);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function run({ command: [program, ...words], mayFail = false }: Step, { remedyFor }: Plan): string {
  const { status, error, stdout, stderr } = spawnSync(program, words, { encoding: 'utf8' });
  if (mayFail || status === 0) return stdout ?? '';
  const said = stderr?.trim().replaceAll('\n', '; ') || error?.message || `exit code ${status}`;
  const remedy = remedyFor?.(said);
  const problem = `\`${[program, ...words].join(' ')}\` failed: ${said}`;
  throw new CliError(remedy ? withSentence(problem, remedy) : problem, {
    code: 'process-failed',
  });
}

/** What the manager reads of a service of this name; `undefined` where there is none. */
function installedText({ file }: Plan): string | undefined {
  return file && existsSync(file.path) ? readFileSync(file.path, 'utf8') : undefined;
}

/** Whether the service of this folder is installed. Where the manager keeps no file, only its own answer says so. */
const isInstalled = (plan: Plan): boolean =>
  !plan.file || installedText(plan)?.includes(plan.file.folder) === true;

/** Changes the files of the manager; those of a machine belong to its administrator. */
function changeFile<T>(work: () => T): T {
  try {
    return work();
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code !== 'EACCES' && code !== 'EPERM') throw error;
    throw new CliError(withSentence(message, 'This needs administrator rights. Run the command with sudo.'), {
      code: 'process-failed',
    });
  }
}

async function install(options: ServiceOptions): Promise<void> {
  const { pid, status } = await statusOf(options.store);
  if (!status)
    throw new CliError(
      `Cannot install the service: the peer in ${options.store} has never run. Start it once with its data: ${commandLine(['start', '--store', options.store, '--data'])} PATH`,
      { code: 'no-store' },
    );
  (await import('@murmuration/peer')).checkLedgerIsRemembered(options.store);
  const variables = proxyVariables(process.env);
  const plan = planFor(options, variables ? [`--env-file=${environmentFileOf(options)}`] : []);
  const { name, file, note } = plan;
  const before = installedText(plan);
  if (before !== undefined && !isInstalled(plan))
    throw new CliError(
      `Cannot install ${name}: another data directory with the same name has that service ` +
        `(${file?.path}). Rename this directory, or remove that service first.`,
      { code: 'no-store' },
    );
  if (pid !== null)
    throw new CliError(
      `Cannot install the service: the peer in ${options.store} is running (pid ${pid}). Stop it first.`,
      {
        code: 'no-store',
      },
    );
  const variablesBefore = changeFile(() => replaceEnvironmentFile(options, variables));
  if (file)
    changeFile(() => {
      mkdirSync(dirname(file.path), { recursive: true });
      writeFileSync(file.path, file.text);
    });
  try {
    for (const step of plan.install) take(step, plan);
  } catch (error) {
    replaceEnvironmentFile(options, variablesBefore);
    if (before === undefined) undo(plan);
    else if (file) writeFileSync(file.path, before);
    throw error;
  }
  console.log(
    `installed ${name}${file ? ` (${file.path})` : ''}: it is running and will start automatically`,
  );
  if (note) console.log(note);
  if (variables) console.log(`Its proxy and CA settings are in ${environmentFileOf(options)}`);
  const usedProxy = status.status.surroundings?.dialled?.some(({ proxy, peer }) => proxy && peer);
  if (usedProxy && !variables?.startsWith('HTTPS_PROXY'))
    printError(
      'Warning: this peer last connected through a proxy, but HTTPS_PROXY is not set here, so the service ' +
        'has none. Set it (sudo keeps it with -E), remove the service, and install it again.',
    );
}

/** Takes back what an installation did before it failed. */
function undo(plan: Plan): void {
  for (const step of plan.remove) take({ ...step, mayFail: true }, plan);
  if (plan.file) rmSync(plan.file.path, { force: true });
}

/** Where a folder has no such service: whether it has one of the other kind. */
function absenceOf(options: ServiceOptions): string {
  const { name } = planFor(options);
  const isOther = isInstalled(planFor({ ...options, system: !options.system }));
  const hint = options.system
    ? 'It has a user service: omit --system.'
    : 'It has a system service: pass --system.';
  return `${options.store} has no service ${name}.${isOther ? ` ${hint}` : ''}`;
}

function remove(options: ServiceOptions): void {
  const plan = planFor(options);
  const { name, file } = plan;
  if (!isInstalled(plan)) {
    console.log(`${absenceOf(options)} Nothing was removed.`);
    return;
  }
  // Otherwise a service that may not be removed would be stopped.
  if (file) changeFile(() => accessSync(dirname(file.path), constants.W_OK));
  for (const step of plan.remove) take(step, plan);
  if (file) rmSync(file.path, { force: true });
  replaceEnvironmentFile(options, undefined);
  console.log(`removed ${name}; the data directory ${options.store} is kept`);
}

function tellStatus(options: ServiceOptions): void {
  const plan = planFor(options);
  if (!isInstalled(plan)) throw new CliError(absenceOf(options), { code: 'no-store' });
  const [program, ...words] = plan.status.command;
  const { status, stdout } = spawnSync(program, words, { encoding: 'utf8' });
  // A service that does not run is an answer, too.
  if (!stdout) take(plan.status, plan);
  process.stdout.write(stdout);
  process.exitCode = status === 0 ? exitCodes.success : exitCodes.failure;
}

export function addService(program: Command): void {
  const service = program
    .command('service')
    .description(
      'Run a peer as a service that starts automatically, with systemd, launchd or the Windows Task ' +
        'Scheduler.',
    )
    .addHelpText('after', '\nExample:\n  murmur service install --store my-run');
  const add = (name: string, summary: string, description: string): Command =>
    withStore(service.command(name))
      .summary(summary)
      .description(description)
      .option(
        '--system',
        'use a system service, which runs without a login; needs administrator rights',
        false,
      )
      .addHelpText('after', `\nExample:\n  murmur service ${name} --store my-run`);
  add(
    'install',
    'install and start the service',
    'Install the service: start the peer now and at every login, or at boot with --system.',
  ).action(install);
  add(
    'remove',
    'stop and remove the service',
    'Stop and remove the service. The data directory is kept.',
  ).action(remove);
  add(
    'status',
    'show the status of the service',
    "Show the service manager's status report. The exit code is 1 if the service is not running.",
  ).action(tellStatus);
}
