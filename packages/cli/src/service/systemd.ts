import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { type Plan, type ServiceInit, serviceName, startCommand, stopSeconds } from './service.ts';

/** A word of a command: `%`, `$` and `\` mean something there, and a line ends it. */
const quoted = (word: string): string =>
  `"${word
    .replaceAll('\\', '\\\\')
    .replaceAll('"', '\\"')
    .replaceAll('\n', '\\n')
    .replaceAll('%', '%%')
    .replaceAll('$', '$$$$')}"`;

/** A text for people: only `%` means something, and a backslash at the end would join the next line. */
const described = (text: string): string =>
  text
    .replaceAll('%', '%%')
    .replace(/\p{Cc}/gu, ' ')
    .replace(/\\$/, '\\ ');

/** As sd_booted(3) finds out whether systemd runs this machine; in most containers it does not. */
const runsHere = (): boolean => existsSync('/run/systemd/system');

/** What helps where `systemctl` could do nothing. */
function remedyFor(said: string): string | undefined {
  if (!runsHere())
    return (
      'This machine does not run systemd, as in most containers. Run `murmur start` from its own ' +
      'process manager.'
    );
  if (/connect to .*bus|XDG_RUNTIME_DIR/i.test(said))
    return 'Your user has no systemd session, as after su or sudo. Log in directly, or pass --system.';
  if (/access denied|authentication|permission denied/i.test(said))
    return 'This needs administrator rights. Run the command with sudo.';
  return undefined;
}

/** The peer alone gets SIGTERM and stops its engine and trainer in order; it also restarts one that runs out of memory. */
export function systemdPlan(init: ServiceInit): Plan {
  const { isOfSystem, home, user } = init;
  const name = serviceName(init.store);
  const unit = `${name}.service`;
  const folder = isOfSystem ? '/etc/systemd/system' : join(home, '.config/systemd/user');
  const systemctl = (...words: string[]): readonly [string, ...string[]] => [
    'systemctl',
    ...(isOfSystem ? [] : ['--user']),
    ...words,
  ];
  return {
    name,
    file: {
      path: join(folder, unit),
      folder: quoted(resolve(init.store)),
      text: `[Unit]
Description=Murmuration peer ${described(init.store)}
${isOfSystem ? 'Wants=network-online.target\nAfter=network-online.target\n' : ''}
[Service]
ExecStart=${startCommand(init).map(quoted).join(' ')}
${isOfSystem ? `User=${user}\n` : ''}Restart=on-failure
RestartSec=30
TimeoutStopSec=${stopSeconds}
KillMode=mixed
OOMPolicy=continue

[Install]
WantedBy=${isOfSystem ? 'multi-user' : 'default'}.target
`,
    },
    install: [{ command: systemctl('daemon-reload') }, { command: systemctl('enable', '--now', unit) }],
    remove: [
      { command: systemctl('disable', '--now', unit), mayFail: true },
      { command: systemctl('daemon-reload'), mayFail: true },
    ],
    status: { command: systemctl('status', '--no-pager', '--lines=10', unit) },
    remedyFor,
    ...(!isOfSystem && {
      note: 'The service runs while you are logged in. To keep it running: loginctl enable-linger',
    }),
  };
}
