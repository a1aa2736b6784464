import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { restartSeconds, stopSeconds } from './defaults.ts';
import { type Plan, type ServiceInit, serviceName, startCommand } from './service.ts';

/** A word of a command: `%`, `$` and `\` mean something there, and a line ends it. */
const quoted = (word: string): string =>
  `"${word
    .replaceAll('\\', '\\\\')
    .replaceAll('"', '\\"')
    .replaceAll('\n', '\\n')
    .replaceAll('%', '%%')
    .replaceAll('$', '$$$$')}"`;

const commandIn = (unit: string): string[] =>
  (/^ExecStart=.*/m.exec(unit)?.[0].match(/"(\\.|[^"\\])*"/g) ?? []).map((word) =>
    word.slice(1, -1).replace(/\\.|%%|\$\$/g, (pair) => (pair === '\\n' ? '\n' : pair.slice(1))),
  );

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
      text: `[Unit]
Description=Murmuration peer ${described(init.store)}
${isOfSystem ? 'Wants=network-online.target\nAfter=network-online.target\n' : ''}
[Service]
ExecStart=${startCommand(init).map(quoted).join(' ')}
${isOfSystem ? `User=${user}\n` : ''}Restart=on-failure
RestartSec=${restartSeconds}
TimeoutStopSec=${stopSeconds}
KillMode=mixed
OOMPolicy=continue

[Install]
WantedBy=${isOfSystem ? 'multi-user' : 'default'}.target
`,
    },
    isOwn: (text) => text.includes(quoted(resolve(init.store))),
    commandIn,
    install: [{ command: systemctl('daemon-reload') }, { command: systemctl('enable', '--now', unit) }],
    start: [{ command: systemctl('start', unit) }],
    stop: { command: systemctl('stop', unit), mayFail: true },
    remove: [
      { command: systemctl('disable', '--now', unit), mayFail: true },
      { command: systemctl('daemon-reload'), mayFail: true },
    ],
    status: { command: systemctl('status', '--no-pager', '--lines=10', unit) },
    statusFailsIfStopped: true,
    remedyFor,
    ...(!isOfSystem && {
      note: 'The service runs while you are logged in. To keep it running: loginctl enable-linger',
    }),
  };
}
