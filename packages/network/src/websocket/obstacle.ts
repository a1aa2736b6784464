/** What stopped a connection before it reached a peer, if that was a proxy, a certificate or a web server. */
export type Obstacle =
  /** `HTTPS_PROXY` is not the URL of an HTTP proxy. */
  | 'proxy-invalid'
  | 'proxy-unreachable'
  /** The proxy wants a password, or another one. */
  | 'proxy-login'
  /** The proxy accepts only other schemes than Basic, such as NTLM or Kerberos. */
  | 'proxy-login-scheme'
  /** The proxy answered CONNECT with an error. */
  | 'proxy-refused'
  /** A direct TCP connection failed, and the proxy carries only WebSocket addresses. */
  | 'needs-websocket'
  | 'certificate-untrusted'
  | 'certificate-name'
  | 'certificate-dates'
  /** A web server or proxy answered the WebSocket handshake with another status than 101. */
  | 'no-upgrade';

export interface Blocked {
  readonly obstacle: Obstacle;
  /** The HTTP status, if there was an answer. */
  readonly httpStatus?: number;
}

/** The message contains no text of the proxy or of the environment, so no password. */
export class ObstacleError extends Error {
  readonly blocked: Blocked;

  constructor(obstacle: Obstacle, httpStatus?: number) {
    super(httpStatus === undefined ? obstacle : `${obstacle}: HTTP ${httpStatus}`);
    this.blocked = { obstacle, ...(httpStatus !== undefined && { httpStatus }) };
  }
}

const certificateCodes: readonly (readonly [RegExp, Obstacle])[] = [
  [/^ERR_TLS_CERT_ALTNAME_INVALID$/, 'certificate-name'],
  [/^CERT_(HAS_EXPIRED|NOT_YET_VALID)$/, 'certificate-dates'],
  [/^UNABLE_TO_|SELF_SIGNED|^CERT_|^INVALID_(CA|PURPOSE)$/, 'certificate-untrusted'],
];

/** Finds the obstacle in the error of a dial. */
export function blockedBy(error: unknown): Blocked | undefined {
  if (error instanceof ObstacleError) return error.blocked;
  const code = error instanceof Error && 'code' in error ? String(error.code) : '';
  const obstacle = certificateCodes.find(([pattern]) => pattern.test(code))?.[1];
  return obstacle && { obstacle };
}
