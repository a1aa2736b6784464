import { join, resolve } from 'node:path';
import { restartSeconds, stopSeconds } from './defaults.ts';
import { type Plan, type ServiceInit, type Step, serviceName, startCommand } from './service.ts';
import { escaped, textsOf } from './xml.ts';

/** macOS grants access to these per program, and a job does not inherit Terminal's. */
const protectedFolder =
  /^\/(Volumes|Users\/[^/]+\/(Desktop|Documents|Downloads|Library\/(Mobile Documents|CloudStorage)))(\/|$)/i;

function warningFor({ program, store }: ServiceInit, data: readonly string[]): string | undefined {
  const path = [store, ...data, ...program].find((each) => protectedFolder.test(each));
  return (
    path &&
    `macOS may deny the service access to ${path}, because it protects Desktop, Documents, Downloads, cloud drives and other volumes. ` +
      `Keep the program, the data directory and the training data elsewhere, or add ${program[0]} under System Settings > Privacy & Security > Full Disk Access.`
  );
}

/** Every `ProcessType` but `Interactive` throttles CPU and I/O (launchd.plist(5)). The engine lowers its own priority. */
export function launchdPlan(init: ServiceInit): Plan {
  const { isOfSystem, home, user, userId } = init;
  const name = serviceName(init.store);
  const folder = isOfSystem ? '/Library/LaunchDaemons' : join(home, 'Library/LaunchAgents');
  const log = join(isOfSystem ? '/Library/Logs' : join(home, 'Library/Logs'), `${name}.log`);
  const domain = isOfSystem ? 'system' : `gui/${userId}`;
  const path = join(folder, `${name}.plist`);
  const strings = startCommand(init).map((word) => `    <string>${escaped(word)}</string>`);
  const stop: Step = { command: ['launchctl', 'bootout', `${domain}/${name}`], mayFail: true };
  const start: readonly Step[] = [stop, { command: ['launchctl', 'bootstrap', domain, path] }];
  return {
    name,
    file: {
      path,
      text: `<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE plist PUBLIC "-//Apple//DTD PLIST 1.0//EN" "http://www.apple.com/DTDs/PropertyList-1.0.dtd">
<plist version="1.0">
<dict>
  <key>Label</key><string>${escaped(name)}</string>
  <key>ProgramArguments</key>
  <array>
${strings.join('\n')}
  </array>
${isOfSystem ? `  <key>UserName</key><string>${escaped(user)}</string>\n` : ''}  <key>RunAtLoad</key><true/>
  <key>KeepAlive</key><dict><key>SuccessfulExit</key><false/></dict>
  <key>ThrottleInterval</key><integer>${restartSeconds}</integer>
  <key>ProcessType</key><string>Interactive</string>
  <key>ExitTimeOut</key><integer>${stopSeconds}</integer>
  <key>StandardOutPath</key><string>${escaped(log)}</string>
  <key>StandardErrorPath</key><string>${escaped(log)}</string>
</dict>
</plist>
`,
    },
    isOwn: (text) => textsOf(text, 'string').includes(resolve(init.store)),
    commandIn: (text) => textsOf(/<array>.*?<\/array>/s.exec(text)?.[0] ?? '', 'string'),
    warningFor: (data) => warningFor(init, data),
    install: start,
    start,
    stop,
    remove: [stop],
    status: { command: ['launchctl', 'print', `${domain}/${name}`] },
    note: `Its log is in ${log}`,
  };
}
