/**
 * The proxy variables of a service. Every user can read a unit, a plist or a task, and the data directory goes into
 * backups, so a password belongs in neither: Node reads the variables from a private file, with `--env-file`.
 */
import { chownSync, existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { type ServiceOptions, serviceName } from './service.ts';

export const environmentFileOf = ({ store, system }: ServiceOptions): string =>
  join(
    system && process.platform !== 'win32' ? '/etc' : join(homedir(), '.config'),
    'murmuration',
    `${serviceName(store)}.env`,
  );

/** The text of the file; `undefined` if no variable is set. */
export function proxyVariables(env: NodeJS.ProcessEnv): string | undefined {
  const variables = {
    HTTPS_PROXY: (env.https_proxy || env.HTTPS_PROXY)?.replaceAll("'", '%27'),
    NO_PROXY: env.no_proxy || env.NO_PROXY,
    NODE_EXTRA_CA_CERTS: env.NODE_EXTRA_CA_CERTS && resolve(env.NODE_EXTRA_CA_CERTS),
  };
  if (!variables.HTTPS_PROXY && !variables.NODE_EXTRA_CA_CERTS) return undefined;
  // The format has no escapes.
  const quoted = (value: string): string => (value.includes("'") ? `\`${value}\`` : `'${value}'`);
  return Object.entries(variables)
    .flatMap(([name, value]) => (value ? `${name}=${quoted(value)}\n` : []))
    .join('');
}

/**
 * Writes the file, or removes it for `undefined`, and returns its previous text. A system service runs as the owner of
 * the data directory.
 */
export function replaceEnvironmentFile(
  service: ServiceOptions,
  text: string | undefined,
): string | undefined {
  const path = environmentFileOf(service);
  const before = existsSync(path) ? readFileSync(path, 'utf8') : undefined;
  rmSync(path, { force: true });
  if (text === undefined) return before;
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text, { mode: 0o600, flag: 'wx' });
  const { uid, gid } = statSync(service.store);
  if (service.system) chownSync(path, uid, gid);
  return before;
}
