import {
  environmentFileOf,
  proxyVariables,
  ServiceManager,
  type ServiceOptions,
  savedData,
  statusOf,
  supervise,
} from '@murmuration/run';
import { CliError, commandLine, entryFile, exitCodes } from '@murmuration/system/command';
import type { Command } from 'commander';
import { printError } from '../print-error.ts';
import { withStore } from './options.ts';

async function install(options: ServiceOptions): Promise<void> {
  const { status } = await statusOf(options.store);
  if (!status)
    throw new CliError(
      `Cannot install the service: the peer in ${options.store} has never run. Start it once with its data: ${commandLine(['start', '--store', options.store, '--data'])} PATH`,
      { code: 'no-store' },
    );
  (await import('@murmuration/peer')).checkLedgerIsRemembered(options.store);
  const variables = proxyVariables(process.env);
  const manager = new ServiceManager(options);
  const { name, file, note, warningFor } = manager.plan;
  await manager.install();
  console.log(
    `installed ${name}${file ? ` (${file.path})` : ''}: it is running and will start automatically`,
  );
  if (note) console.log(note);
  if (variables) console.log(`Its proxy and CA settings are in ${environmentFileOf(options)}`);
  const warning = warningFor?.((await savedData(options.store, {})).paths);
  if (warning) printError(`Warning: ${warning}`);
  const usedProxy = status.status.surroundings?.dialled?.some(({ proxy, peer }) => proxy && peer);
  if (usedProxy && !variables?.startsWith('HTTPS_PROXY'))
    printError(
      'Warning: this peer last connected through a proxy, but HTTPS_PROXY is not set here, so the service ' +
        'has none. Set it (sudo keeps it with -E), stop the service, and install it again.',
    );
}

function start(options: ServiceOptions): void {
  const manager = new ServiceManager(options);
  manager.start();
  console.log(`started ${manager.plan.name}`);
}

async function stop(options: ServiceOptions): Promise<void> {
  const manager = new ServiceManager(options);
  await manager.stop();
  console.log(`stopped ${manager.plan.name} until \`murmur service start\` or its next automatic start`);
}

async function remove(options: ServiceOptions): Promise<void> {
  const manager = new ServiceManager(options);
  if (!manager.isInstalled()) {
    console.log(`${manager.absence()} Nothing was removed.`);
    return;
  }
  await manager.remove();
  console.log(`removed ${manager.plan.name}; the data directory ${options.store} is kept`);
}

function tellStatus(options: ServiceOptions): void {
  const manager = new ServiceManager(options);
  const { name, note } = manager.plan;
  const { isRunning, report, warning } = manager.status();
  console.log(`${report}${name} is ${isRunning ? 'running' : 'not running'}`);
  if (note) console.log(note);
  if (warning) printError(warning);
  process.exitCode = isRunning ? exitCodes.success : exitCodes.failure;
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
    'Install the service: start the peer now and at every login, or at boot with --system. A stopped service is updated.',
  ).action(install);
  add('stop', 'stop the service', 'Save a checkpoint and stop the service. It stays installed.').action(stop);
  add('start', 'start the service', 'Start the installed service.').action(start);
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
  withStore(service.command('run', { hidden: true }))
    .summary('supervise the peer')
    .description('Run the peer with a log, and restart it after a failure. The Windows task runs this.')
    .addHelpText('after', '\nExample:\n  murmur service run --store my-run')
    .action(({ store }: ServiceOptions) =>
      supervise(store, [...process.execArgv, entryFile, 'start', '--store', store, '--while-stdin-open']),
    );
}
