/** Reads the TLS certificate of a listener, and those of a company's authority. */
import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { createSecureContext } from 'node:tls';
import { pemBytesMax } from '../defaults.ts';
import { NetworkError, reasonOf } from '../errors.ts';

export interface CertificateFiles {
  /** Path of the certificate, followed by its chain. */
  readonly cert: string;
  /** Path of the private key. Default: the same file, else `NAME.key` or `privkey.pem` beside it. */
  readonly key?: string | undefined;
}

export interface Certificate {
  /** PEM text. */
  readonly cert: string;
  readonly key: string;
  /** Its first name without a wildcard, else its first IP address, as the start of a multiaddr. */
  readonly host: string | undefined;
}

const unusable = (path: string, cause: string): NetworkError =>
  new NetworkError(`Cannot use ${path} for TLS: ${cause}`, { code: 'bad-certificate', path });

/** The PEM blocks of a file, whatever its encoding and line ends. They are ASCII, so UTF-16 only adds zeros. */
function blocksIn(path: string, kind: 'CERTIFICATE' | 'PRIVATE KEY'): string[] {
  let text: string;
  try {
    const stats = statSync(path);
    if (!stats.isFile() || stats.size > pemBytesMax) throw new Error('it is not a PEM file');
    text = readFileSync(path, 'latin1').replaceAll('\0', '');
  } catch (error) {
    throw unusable(path, `${reasonOf(error)}. Check the path, and that this user may read the file.`);
  }
  const blocks = text.match(new RegExp(`-----BEGIN [A-Z ]*${kind}-----[^]*?-----END [A-Z ]*-----`, 'g'));
  return (blocks ?? []).map((block) => `${block.replace(/\s*[\r\n]\s*/g, '\n')}\n`);
}

function parsed<T>(parse: () => T): T | undefined {
  try {
    return parse();
  } catch {
    return undefined;
  }
}

function keyFileOf({ cert, key }: CertificateFiles): string {
  if (key !== undefined) return key;
  if (blocksIn(cert, 'PRIVATE KEY').length > 0) return cert;
  const beside = [`${cert.replace(/\.\w+$/, '')}.key`, join(dirname(cert), 'privkey.pem')];
  const found = beside.find((path) => existsSync(path));
  if (found) return found;
  throw unusable(
    cert,
    `its private key is not in this file, ${beside.join(' or ')}. Pass the key with --tls-key.`,
  );
}

function keyIn(path: string): KeyObject {
  const [block = ''] = blocksIn(path, 'PRIVATE KEY');
  if (block.includes('ENCRYPTED'))
    throw unusable(
      path,
      'the private key has a passphrase. Remove it with `openssl pkey -in FILE -out NEW`.',
    );
  const key = parsed(() => createPrivateKey(block));
  if (!key) throw unusable(path, 'it contains no private key in PEM format. Pass the key with --tls-key.');
  return key;
}

function hostOf({ subjectAltName = '' }: X509Certificate): string | undefined {
  const name = /(?:^|, )DNS:([\w.-]+)(?:,|$)/.exec(subjectAltName)?.[1];
  const ip = /(?:^|, )IP Address:([\dA-F:.]+)/.exec(subjectAltName)?.[1];
  return name ? `/dns/${name}` : ip && `/ip${ip.includes(':') ? 6 : 4}/${ip}`;
}

/** Throws `NetworkError` `bad-certificate`. */
export function readCertificate(files: CertificateFiles, nowMs: number = Date.now()): Certificate {
  const blocks = blocksIn(files.cert, 'CERTIFICATE');
  const chain = parsed(() => blocks.map((block) => new X509Certificate(block))) ?? [];
  if (chain.length === 0)
    throw unusable(
      files.cert,
      'it contains no certificate in PEM format. Convert a .pfx file with `openssl pkcs12 -in FILE -nodes -out ' +
        'NEW.pem`, and a DER file with `openssl x509 -inform der -in FILE -out NEW.pem`.',
    );
  const keyFile = keyFileOf(files);
  const key = keyIn(keyFile);
  const own = chain.find((certificate) => certificate.checkPrivateKey(key));
  if (!own)
    throw unusable(
      files.cert,
      `the private key in ${keyFile} belongs to another certificate. Pass the right one with --tls-key.`,
    );
  if (Date.parse(own.validTo) < nowMs) throw unusable(files.cert, `it expired on ${own.validTo}. Renew it.`);
  const pair = {
    cert: [own, ...chain.filter((other) => other !== own)].join(''),
    key: key.export({ type: 'pkcs8', format: 'pem' }).toString(),
  };
  try {
    createSecureContext(pair);
  } catch (error) {
    throw unusable(files.cert, `${reasonOf(error)}. Get a new certificate.`);
  }
  return { ...pair, host: hostOf(own) };
}

/**
 * The certificates in a PEM or DER file; none if it is unreadable. Node reads `NODE_EXTRA_CA_CERTS` only as PEM, and not
 * if a service sets it with `--env-file`.
 */
export function authoritiesIn(path: string | undefined): string[] {
  if (!path) return [];
  const read = (): string[] => {
    const blocks = blocksIn(path, 'CERTIFICATE');
    return blocks.length > 0 ? blocks : [new X509Certificate(readFileSync(path)).toString()];
  };
  return parsed(read) ?? [];
}

/** Differs once a file is replaced or written to. */
export const versionOf = (files: CertificateFiles): string | undefined =>
  parsed(() =>
    [files.cert, keyFileOf(files)]
      .map((path) => statSync(path, { bigint: true }))
      .map(({ ino, ctimeNs }) => `${ino}-${ctimeNs}`)
      .join(),
  );
