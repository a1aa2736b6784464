/** Somebody outside the checkout who types the README's commands, with a folder and a global npm prefix of their own. */
import assert from 'node:assert/strict';
import { exec } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { outsideEnvironment } from '../../scripts/install-package.ts';

export const isWindows: boolean = process.platform === 'win32';

export interface User {
  readonly home: string;
  readonly env: NodeJS.ProcessEnv;
  /** Where `npm install -g` puts the package. */
  readonly installed: string;
  /** The hosts that onnxruntime's install script asked for. Its proxy refuses them all. */
  readonly downloads: readonly string[];
  /** Runs a command line in a shell, and returns what it printed. Rejects if it fails. */
  type(line: string, folder?: string): Promise<string>;
}

/** `programs` is a folder that comes first in `PATH`. */
export async function createUser(
  home: string,
  more: NodeJS.ProcessEnv = {},
  programs?: string,
): Promise<User> {
  mkdirSync(home, { recursive: true });
  const downloads: string[] = [];
  const proxy = createServer().on('connect', ({ url = '' }, socket) => {
    downloads.push(url);
    socket.end('HTTP/1.1 403 Forbidden\r\n\r\n');
  });
  await once(proxy.listen(0, '127.0.0.1').unref(), 'listening');
  const prefix = join(home, 'global');
  mkdirSync(isWindows ? prefix : join(prefix, 'lib'), { recursive: true });
  const outside = outsideEnvironment();
  const env = {
    ...outside,
    PATH: [programs ?? [], isWindows ? prefix : join(prefix, 'bin'), outside.PATH].flat().join(delimiter),
    npm_config_prefix: prefix,
    npm_config_audit: 'false',
    npm_config_update_notifier: 'false',
    GLOBAL_AGENT_HTTP_PROXY: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`,
    ...more,
  };
  return {
    home,
    env,
    installed: join(prefix, isWindows ? '' : 'lib', 'node_modules/murmuration-peer'),
    downloads,
    type: async (line, cwd = home) => (await promisify(exec)(line, { cwd, env })).stdout,
  };
}

/** The `sh` blocks in a section of a page. */
export function blocksIn(page: string, heading: string): string[] {
  const sections = readFileSync(new URL(`../../${page}`, import.meta.url), 'utf8').split(/^## /m);
  const section = sections.find((each) => each.startsWith(`${heading}\n`));
  assert.ok(section, `${page} has no section ${heading}`);
  return [...section.matchAll(/^```sh\n(.*?)\n```/gms)].map(([, block = '']) => block);
}

/** Their lines, without comments. */
export const commandsIn = (page: string, heading: string): string[] =>
  blocksIn(page, heading)
    .flatMap((block) => block.split('\n'))
    .map((line) => line.replace(/\s+#.*/, ''));
