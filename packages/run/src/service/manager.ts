/** Carries out the `Plan` of a data directory's service. It prints nothing. */

import {
  accessSync,
  constants,
  existsSync,
  mkdirSync,
  mkdtempDisposableSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { withSentence } from '@murmuration/base';
import { processUsing } from '@murmuration/store';
import { badOption, CliError, commandLine } from '@murmuration/system/command';
import { stopHolder } from '../operate/stop-peer.ts';
import { environmentFileOf, proxyVariables, replaceEnvironmentFile } from './environment-file.ts';
import { type Host, thisHost } from './host.ts';
import { launchdPlan } from './launchd.ts';
import { currentUser, ownerOf } from './owner.ts';
import type { Plan, ServiceInit, ServiceOptions, Step } from './service.ts';
import { supervisorFolder } from './supervisor.ts';
import { systemdPlan } from './systemd.ts';
import { taskPlan } from './task-scheduler.ts';

const planners: Readonly<Partial<Record<NodeJS.Platform, (init: ServiceInit) => Plan>>> = {
  linux: systemdPlan,
  darwin: launchdPlan,
  win32: taskPlan,
};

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

export class ServiceManager {
  readonly plan: Plan;
  readonly #options: ServiceOptions;
  readonly #host: Host;

  constructor(options: ServiceOptions, host: Host = thisHost()) {
    const { store, system: isOfSystem } = options;
    const planner = planners[host.platform];
    if (!planner)
      throw badOption(
        `Cannot manage a service on ${host.platform}: only systemd, launchd and the Windows Task Scheduler are supported.`,
      );
    const nodeOptions = proxyVariables(host.env) ? [`--env-file=${environmentFileOf(options)}`] : [];
    this.#options = options;
    this.#host = host;
    this.plan = planner({
      store: resolve(store),
      isOfSystem,
      user: isOfSystem ? ownerOf(store) : currentUser(),
      home: host.home,
      userId: userInfo().uid,
      program: [host.node, ...nodeOptions, host.entryFile],
    });
  }

  isInstalled(): boolean {
    return this.plan.isOwn(this.#definition() ?? '');
  }

  /** Installs and starts the service. An installed one is replaced, unless its peer runs. */
  async install(): Promise<void> {
    const { name, file, isOwn, install, reinstall = install, remove } = this.plan;
    const { store } = this.#options;
    this.plan.check?.(this.#host.env);
    const before = this.#definition();
    if (before !== undefined && !isOwn(before))
      throw new CliError(
        `Cannot install ${name}: another data directory with the same name has that service ` +
          `(${file?.path ?? 'see the Task Scheduler'}). Rename this directory, or remove that service first.`,
        { code: 'no-store' },
      );
    const pid = processUsing(store);
    if (pid !== undefined)
      throw new CliError(
        `Cannot install the service: the peer in ${store} is running (pid ${pid}). Stop it first.`,
        { code: 'no-store' },
      );
    if (before !== undefined) await this.#stopService();
    const variablesBefore = changeFile(() =>
      replaceEnvironmentFile(this.#options, proxyVariables(this.#host.env)),
    );
    if (file)
      changeFile(() => {
        mkdirSync(dirname(file.path), { recursive: true });
        writeFileSync(file.path, file.text);
      });
    try {
      for (const step of before === undefined ? install : reinstall) this.#take(step);
    } catch (error) {
      replaceEnvironmentFile(this.#options, variablesBefore);
      if (before === undefined && this.isInstalled()) {
        for (const step of remove) this.#take({ ...step, mayFail: true });
        if (file) rmSync(file.path, { force: true });
      } else if (file && before) writeFileSync(file.path, before);
      throw error;
    }
  }

  /** Does nothing if the peer runs. */
  start(): void {
    const moved = this.#whyMoved(this.#ownDefinition());
    if (moved) throw new CliError(moved, { code: 'process-failed' });
    if (processUsing(this.#options.store) === undefined) for (const step of this.plan.start) this.#take(step);
  }

  /** The peer saves its checkpoint before the manager, which may only be able to kill it, is involved. */
  async stop(): Promise<void> {
    this.#checkMayStop();
    await stopHolder(this.#options.store);
    await this.#stopService();
  }

  /** A peer that was started by hand keeps running. */
  async remove(): Promise<void> {
    this.#checkMayStop();
    await this.#stopService();
    for (const step of this.plan.remove) this.#take(step);
    if (this.plan.file) rmSync(this.plan.file.path, { force: true });
    replaceEnvironmentFile(this.#options, undefined);
  }

  /** `report` is the manager's own text. */
  status(): { readonly isRunning: boolean; readonly report: string; readonly warning: string | undefined } {
    const warning = this.#whyMoved(this.#ownDefinition());
    const { status, statusFailsIfStopped } = this.plan;
    const { output: report, problem } = this.#host.run(status.command);
    if (statusFailsIfStopped && !report) this.#take(status);
    const isRunning = statusFailsIfStopped ? !problem : processUsing(this.#options.store) !== undefined;
    return { isRunning, report, warning };
  }

  /** Where a folder has no such service: whether it has one of the other kind. */
  absence(): string {
    const { store, system } = this.#options;
    const isOther = new ServiceManager({ store, system: !system }, this.#host).isInstalled();
    const hint = system ? 'It has a user service: omit --system.' : 'It has a system service: pass --system.';
    return `${store} has no service ${this.plan.name}.${isOther ? ` ${hint}` : ''}`;
  }

  /** Otherwise a user would stop a service that only an administrator can start. */
  #checkMayStop(): void {
    const { file } = this.plan;
    this.#ownDefinition();
    if (file) changeFile(() => accessSync(dirname(file.path), constants.W_OK));
  }

  /** systemd, launchd and the Windows supervisor each let the peer save. */
  async #stopService(): Promise<void> {
    await stopHolder(supervisorFolder(this.#options.store));
    this.#take(this.plan.stop);
  }

  #whyMoved(definition: string): string | undefined {
    const { store, system } = this.#options;
    const words = this.plan.commandIn(definition);
    const missing = [words[0], words[words.indexOf('start') - 1]].find((path) => path && !existsSync(path));
    const repair = commandLine(['service', 'install', '--store', store, ...(system ? ['--system'] : [])]);
    return (
      missing &&
      `The service cannot start: its program has moved, and ${missing} is missing. To repair it: ${repair}`
    );
  }

  /** The unit, plist or task of this name, which may be that of another data directory. */
  #definition(): string | undefined {
    const { file, query } = this.plan;
    if (file) return existsSync(file.path) ? readFileSync(file.path, 'utf8') : undefined;
    const answer = query && this.#host.run(query.command);
    return answer?.output && !answer.problem ? answer.output : undefined;
  }

  #ownDefinition(): string {
    const definition = this.#definition() ?? '';
    if (!this.plan.isOwn(definition)) throw new CliError(this.absence(), { code: 'no-store' });
    return definition;
  }

  #take({ file, ...step }: Step): void {
    if (!file) {
      this.#run(step);
      return;
    }
    using folder = mkdtempDisposableSync(join(tmpdir(), 'murmuration-'));
    const path = join(folder.path, this.plan.name);
    writeFileSync(path, file);
    this.#run({ ...step, command: [...step.command, path] });
  }

  #run({ command, mayFail }: Step): void {
    const { problem } = this.#host.run(command);
    if (mayFail || !problem) return;
    const [message, remedy] = [`\`${command.join(' ')}\` failed: ${problem}`, this.plan.remedyFor?.(problem)];
    throw new CliError(remedy ? withSentence(message, remedy) : message, { code: 'process-failed' });
  }
}
