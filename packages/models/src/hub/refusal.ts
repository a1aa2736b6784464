import { minute, second } from '@murmuration/base';
import { HubError, type HubErrorCode } from './errors.ts';
import type { HubName } from './hub-name.ts';
import type { HubSettings } from './settings.ts';

const login = 'set HF_TOKEN to a token from https://huggingface.co/settings/tokens, or run `hf auth login`';

/** `Retry-After` has seconds or a date. `RateLimit` has the seconds until its window ends, whatever the status. */
function retryAfterMsOf(status: number, headers: Headers): number {
  const after = headers.get('retry-after') ?? '';
  const now = Date.parse(headers.get('date') ?? '') || Date.now();
  const afterMs = /^[\d.]+$/.test(after) ? Number(after) * second : Date.parse(after) - now;
  const window = status === 429 ? /\bt=(\d+)/.exec(headers.get('ratelimit') ?? '')?.[1] : undefined;
  return Math.max(0, afterMs || Number(window ?? 0) * second);
}

/** Cause and remedy of an answer that is no success. */
export function refusalOf(
  { status, headers }: Response,
  { repository, revision = 'main' }: HubName,
  { endpoint, token }: HubSettings,
): HubError {
  const error = (code: HubErrorCode, message: string): HubError =>
    new HubError(message, { code, repository, status });
  const reason = headers.get('x-error-code');
  const detail = headers.get('x-error-message')?.slice(0, 200);
  const answer = `HTTP ${status}${detail ? `, ${detail}` : ''}`;
  const page = `${endpoint}/${repository}`;
  if (reason === 'GatedRepo')
    return error(
      'no-access',
      token && status === 403
        ? `${repository} is gated, and your account or token has no access yet. Request access at ${page}, and check that the token may read gated repositories`
        : `${repository} is gated, and no valid token was sent. Accept its license at ${page}, then ${login}`,
    );
  if (reason === 'RevisionNotFound')
    return error(
      'not-found',
      `${repository} has no revision ${revision}. See its branches at ${page}/tree/main`,
    );
  if (status === 429 || status === 408 || status >= 500) {
    const retryAfterMs = retryAfterMsOf(status, headers);
    const when = retryAfterMs > minute ? `in ${Math.ceil(retryAfterMs / minute)} minutes` : 'later';
    const limit = status === 429 && !token ? '; set HF_TOKEN for a higher rate limit' : '';
    return new HubError(
      `Cannot download ${repository}: ${endpoint} returned ${answer}. Try again ${when}${limit}`,
      {
        code: 'unreachable',
        repository,
        status,
        retryAfterMs,
        reason: `HTTP ${status}${limit}`,
      },
    );
  }
  if (status === 401 && token && reason !== 'RepoNotFound')
    return error(
      'no-access',
      `Cannot download ${repository}: ${endpoint} refused your token (${answer}). Remove it, or ${login}`,
    );
  // Without a token the hub answers 401 for what does not exist, so as not to reveal private repositories.
  if (status === 401 || status === 404)
    return error(
      'not-found',
      `${repository} is not a local file or folder, or a model at ${endpoint}. Check the spelling at ` +
        `${endpoint}/models?search=${repository.split('/')[1]}. For a private model, ${login}`,
    );
  return error(
    'no-access',
    `Cannot download ${repository}: ${endpoint} refused the request (${answer}). Check the spelling, and whether a proxy or mirror (HF_ENDPOINT) allows this model`,
  );
}

/** Cause and remedy of a connection that failed. */
export function unreachable(cause: unknown, { repository }: HubName, { endpoint }: HubSettings): HubError {
  const inner = cause instanceof Error && cause.cause instanceof Error ? cause.cause : cause;
  const errno = (inner as NodeJS.ErrnoException | undefined)?.code;
  const reason = inner instanceof Error ? inner.message || errno : String(inner);
  const isUntrusted = /CERT|UNABLE_TO_VERIFY/.test(errno ?? '');
  const remedy = isUntrusted
    ? "If your network inspects TLS, add its CA to the system's certificate store, or set NODE_EXTRA_CA_CERTS to the CA's file"
    : 'Check the network and run the command again; the download resumes. Behind a proxy, set HTTPS_PROXY to http://[USER:PASSWORD@]HOST:PORT';
  return new HubError(
    `Cannot download ${repository}: the connection to ${endpoint} failed (${reason}). ${remedy}`,
    {
      code: 'unreachable',
      repository,
      errno,
      reason,
      isLasting: isUntrusted || inner instanceof SyntaxError,
    },
    { cause },
  );
}
