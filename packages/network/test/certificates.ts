/** A certificate authority for tests, made with the `openssl` command. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';

export interface Issued {
  /** Paths of PEM files. */
  readonly cert: string;
  readonly key: string;
}

function request(folder: string, name: string, ...options: string[]): Issued {
  const [cert, key] = [join(folder, `${name}.crt`), join(folder, `${name}.key`)];
  const newKey = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-keyout', key];
  execFileSync('openssl', ['req', '-x509', ...newKey, '-subj', `/CN=${name}`, '-out', cert, ...options], {
    stdio: 'pipe',
  });
  return { cert, key };
}

export const createAuthority = (folder: string, name: string): Issued => request(folder, name);

/** Writes `name.crt` and `name.key`. `hosts` is a subjectAltName, such as `DNS:hub.test,IP:127.0.0.1`. */
export const issue = (folder: string, name: string, hosts: string, authority: Issued): Issued =>
  request(
    folder,
    name,
    ...['-CA', authority.cert, '-CAkey', authority.key],
    ...['-addext', `subjectAltName=${hosts}`, '-addext', 'basicConstraints=CA:FALSE'],
  );
