import { CliError } from '@murmuration/system/command';
import { type Plan, type ServiceInit, type Step, serviceName, startCommand } from './service.ts';
import { supervisorLog } from './supervisor.ts';
import { escaped, textsOf } from './xml.ts';

/** A word of a Windows command line: backslashes before the closing quote would escape it. Paths have no quotes. */
const quoted = (word: string): string => `"${word.replace(/\\+$/, '$&$&')}"`;

/** Runs a console program without a window. A task that runs without a login has none anyway. */
const headless = ['%SystemRoot%\\System32\\conhost.exe', '--headless'];

/**
 * Only XML can override the defaults, which end a task after 72 hours and on battery. `S4U` runs it as the user without
 * a login or a stored password, and a logon trigger for one user needs no administrator.
 */
function taskOf(init: ServiceInit): string {
  const supervisor = [...init.program, 'service', 'run', '--store', init.store].map(quoted);
  const [program = '', ...words] = init.isOfSystem ? supervisor : [...headless, ...supervisor];
  const user = `<UserId>${escaped(init.user)}</UserId>`;
  return `<?xml version="1.0" encoding="UTF-16"?>
<Task version="1.2" xmlns="http://schemas.microsoft.com/windows/2004/02/mit/task">
  <RegistrationInfo>
    <Documentation>${startCommand(init).map(encodeURIComponent).join(' ')}</Documentation>
  </RegistrationInfo>
  <Triggers>${init.isOfSystem ? '<BootTrigger/>' : `<LogonTrigger>${user}</LogonTrigger>`}</Triggers>
  <Principals>
    <Principal id="Owner">
      ${user}
      <LogonType>${init.isOfSystem ? 'S4U' : 'InteractiveToken'}</LogonType>
      <RunLevel>LeastPrivilege</RunLevel>
    </Principal>
  </Principals>
  <Settings>
    <MultipleInstancesPolicy>IgnoreNew</MultipleInstancesPolicy>
    <DisallowStartIfOnBatteries>false</DisallowStartIfOnBatteries>
    <StopIfGoingOnBatteries>false</StopIfGoingOnBatteries>
    <ExecutionTimeLimit>PT0S</ExecutionTimeLimit>
    <Priority>5</Priority>
    <RestartOnFailure><Interval>PT1M</Interval><Count>255</Count></RestartOnFailure>
  </Settings>
  <Actions Context="Owner">
    <Exec>
      <Command>${escaped(program)}</Command>
      <Arguments>${escaped(words.join(' '))}</Arguments>
    </Exec>
  </Actions>
</Task>
`;
}

/** `schtasks` prints in the console's code page, which loses letters, so a task records its command in ASCII. */
const commandIn = (task: string): string[] =>
  textsOf(task, 'Documentation').flatMap((text) => text.split(' ').map(decodeURIComponent));

/** Tasks of 0.7.0 and earlier have no such record: there, a letter beyond ASCII matches whatever it may have become. */
function isTaskOf(store: string, task: string): boolean {
  const recorded = commandIn(task).at(-1);
  if (recorded) return recorded.toLowerCase() === store.toLowerCase();
  const pattern = store
    .replace(/[$()*+.?[\\\]^{|}]/g, '\\$&')
    .replace(/[^ -~]+/g, ({ length }) => `.{1,${2 * length}}`);
  return new RegExp(`--store"? "?${pattern}\\\\?"?$`, 'i').test(textsOf(task, 'Arguments').join());
}

/** Windows expands `%NAME%` in a task's command if that variable exists, and has no escape. Any other `%` stays. */
function checkPaths(init: ServiceInit, env: NodeJS.ProcessEnv): void {
  for (const path of startCommand(init)) {
    const name = Object.keys(env).find((each) => path.toLowerCase().includes(`%${each.toLowerCase()}%`));
    if (name)
      throw new CliError(
        `Cannot install the service: the Task Scheduler would expand %${name}% in ${path}. Rename that folder.`,
        { code: 'no-store' },
      );
  }
}

/** Windows' task scheduler: it starts the peer when its owner logs in, or with the machine. */
export function taskPlan(init: ServiceInit): Plan {
  const name = serviceName(init.store);
  const file = Buffer.from(`\ufeff${taskOf(init)}`, 'utf16le');
  const run: Step = { command: ['schtasks', '/Run', '/TN', name] };
  return {
    name,
    query: { command: ['schtasks', '/Query', '/TN', name, '/XML'] },
    isOwn: (task) => isTaskOf(init.store, task),
    commandIn,
    check: (env) => checkPaths(init, env),
    install: [{ command: ['schtasks', '/Create', '/TN', name, '/XML'], file }, run],
    reinstall: [{ command: ['schtasks', '/Create', '/F', '/TN', name, '/XML'], file }, run],
    start: [run],
    stop: { command: ['schtasks', '/End', '/TN', name], mayFail: true },
    remove: [{ command: ['schtasks', '/Delete', '/F', '/TN', name] }],
    note: `Its log is in ${supervisorLog(init.store)}`,
    status: { command: ['schtasks', '/Query', '/V', '/FO', 'LIST', '/TN', name] },
  };
}
