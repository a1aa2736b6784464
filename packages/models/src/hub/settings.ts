import { existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { HUB_URL } from '@huggingface/hub';
import { second } from '@murmuration/base';
import { expandHome } from '@murmuration/system';
import { timeoutMs } from './defaults.ts';

/** Where the hub and its cache are. */
export interface HubSettings {
  readonly endpoint: string;
  readonly cache: string;
  readonly token: string | undefined;
  readonly isOffline: boolean;
  /** Silence after which a request fails. */
  readonly timeoutMs: number;
}

const isOn = (value = ''): boolean => /^(1|on|yes|true)$/i.test(value);
const expanded = (path: string): string => resolve(expandHome(path, homedir()));

/** As in Python: https://huggingface.co/docs/huggingface_hub/package_reference/environment_variables */
export function hubSettings(env: NodeJS.ProcessEnv = process.env): HubSettings {
  const home = expanded(env.HF_HOME || join(env.XDG_CACHE_HOME || '~/.cache', 'huggingface'));
  const tokenFile = expanded(env.HF_TOKEN_PATH || join(home, 'token'));
  const storedToken = (): string => (existsSync(tokenFile) ? readFileSync(tokenFile, 'utf8') : '');
  const token = isOn(env.HF_HUB_DISABLE_IMPLICIT_TOKEN)
    ? ''
    : env.HF_TOKEN || env.HUGGING_FACE_HUB_TOKEN || storedToken();
  const seconds = Number(env.HF_HUB_DOWNLOAD_TIMEOUT);
  return {
    endpoint: (env.HF_ENDPOINT || HUB_URL).replace(/\/+$/, ''),
    cache: expanded(env.HF_HUB_CACHE || env.HUGGINGFACE_HUB_CACHE || join(home, 'hub')),
    token: token.trim() || undefined,
    isOffline: isOn(env.HF_HUB_OFFLINE) || isOn(env.TRANSFORMERS_OFFLINE),
    // Timers fire at once beyond 32 bits.
    timeoutMs: seconds > 0 ? Math.min(seconds * second, 2 ** 31 - 1) : timeoutMs,
  };
}
