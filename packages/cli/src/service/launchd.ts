import { join, resolve } from 'node:path';
import { type Plan, type ServiceInit, serviceName, startCommand, stopSeconds } from './service.ts';
import { escaped } from './xml.ts';

export function launchdPlan(init: ServiceInit): Plan {
  const { isOfSystem, home, user, userId } = init;
  const name = serviceName(init.store);
  const folder = isOfSystem ? '/Library/LaunchDaemons' : join(home, 'Library/LaunchAgents');
  const log = join(isOfSystem ? '/Library/Logs' : join(home, 'Library/Logs'), `${name}.log`);
  const domain = isOfSystem ? 'system' : `gui/${userId}`;
  const path = join(folder, `${name}.plist`);
  const strings = startCommand(init).map((word) => `    <string>${escaped(word)}</string>`);
  return {
    name,
    file: {
      path,
      folder: `<string>${escaped(resolve(init.store))}</string>`,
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
  <key>ThrottleInterval</key><integer>30</integer>
  <key>ExitTimeOut</key><integer>${stopSeconds}</integer>
  <key>StandardOutPath</key><string>${escaped(log)}</string>
  <key>StandardErrorPath</key><string>${escaped(log)}</string>
</dict>
</plist>
`,
    },
    install: [
      { command: ['launchctl', 'bootout', `${domain}/${name}`], mayFail: true },
      { command: ['launchctl', 'bootstrap', domain, path] },
    ],
    remove: [{ command: ['launchctl', 'bootout', `${domain}/${name}`], mayFail: true }],
    status: { command: ['launchctl', 'print', `${domain}/${name}`] },
    note: `Its log is in ${log}`,
  };
}
