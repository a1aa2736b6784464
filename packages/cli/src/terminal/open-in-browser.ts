import { spawn } from 'node:child_process';

/** Not with the package `open`: it needs PowerShell on Windows, and does not ask whether the machine has a screen. */
export function openInBrowser(address: string): void {
  const { platform, env } = process;
  const [command = '', ...words] =
    platform === 'darwin'
      ? ['open']
      : platform === 'win32'
        ? ['rundll32', 'url.dll,FileProtocolHandler']
        : env.DISPLAY || env.WAYLAND_DISPLAY
          ? ['xdg-open']
          : [];
  if (command === '') return;
  spawn(command, [...words, address], { stdio: 'ignore', detached: true })
    .on('error', () => undefined)
    .unref();
}
