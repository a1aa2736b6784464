import { type Plan, type ServiceInit, serviceName, startCommand } from './service.ts';
import { escaped } from './xml.ts';

/** A word of a Windows command line: backslashes before the closing quote would escape it. Paths have no quotes. */
const quoted = (word: string): string => `"${word.replace(/\\+$/, '$&$&')}"`;

/**
 * Only XML can override the defaults, which end a task after 72 hours and on battery. `S4U` runs it as the user without
 * a login or a stored password, and a logon trigger for one user needs no administrator.
 */
function taskOf(init: ServiceInit): string {
  const [program = '', ...words] = startCommand(init).map(quoted);
  const user = `<UserId>${escaped(init.user)}</UserId>`;
  return `<?xml version="1.0" encoding="UTF-16"?>
<Task version="1.2" xmlns="http://schemas.microsoft.com/windows/2004/02/mit/task">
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

/** Windows' task scheduler: it starts the peer when its owner logs in, or with the machine. */
export function taskPlan(init: ServiceInit): Plan {
  const name = serviceName(init.store);
  const file = Buffer.from(`\ufeff${taskOf(init)}`, 'utf16le');
  return {
    name,
    install: [
      { command: ['schtasks', '/Create', '/F', '/TN', name, '/XML'], file },
      { command: ['schtasks', '/Run', '/TN', name] },
    ],
    remove: [
      { command: ['schtasks', '/End', '/TN', name], mayFail: true },
      { command: ['schtasks', '/Delete', '/F', '/TN', name] },
    ],
    status: { command: ['schtasks', '/Query', '/V', '/FO', 'LIST', '/TN', name] },
  };
}
