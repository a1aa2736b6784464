/** What `murmur leave` asks and shows about generative replay and class sums. */
import { second } from '@murmuration/base';
import { replayOf, withdrawClassSums, withdrawFromReplay } from '@murmuration/run';
import { printError } from '../print-error.ts';
import { advise } from '../words/advice.ts';
import { confirm } from './confirm.ts';
import { sayWrapped } from './wrap-line.ts';

export interface LeaveOptions {
  readonly store: string;
  readonly yes: boolean;
  readonly now: boolean;
  readonly replay: boolean;
  readonly withdraw: boolean;
  readonly delete: boolean;
  readonly wait: number;
}

/** Enough to dial the known peers. */
const briefWaitMs = 15 * second;

const question =
  'The other peers may keep training on text that the model writes in imitation of\n' +
  'yours (generative replay). Without that, it gradually forgets what you taught.\n' +
  'Ask them never to replay your text? This cannot be undone. [y/N] ';

const byFounder = 'a founder can end the replay with `murmur exclude`';

async function deliver(directory: string, waitMs: number): Promise<void> {
  console.log(`asking the other peers not to replay your text, for up to ${waitMs / second} s`);
  const { confirmed, unconfirmed } = await withdrawFromReplay({ directory, waitMs });
  sayWrapped(
    `${confirmed.length} of ${confirmed.length + unconfirmed.length} connected peers saved the request, and will forward it. ` +
      'It does not erase what the model has already learned.',
    0,
  );
  if (unconfirmed.length > 0)
    printError(
      `Warning: no confirmation from ${unconfirmed.join(', ')}. Versions up to 0.8.0 ignore the request. Ask the owners to update; or ${byFounder}.`,
    );
}

/** The peer must be stopped. */
export async function withdrawSums({ store, wait }: LeaveOptions): Promise<void> {
  console.log(`withdrawing this peer's class sums, for up to ${wait} s`);
  await withdrawClassSums({ directory: store, waitMs: wait * second }).catch(
    advise(
      'not-delivered',
      ' This peer has not left, and nothing was deleted. Try again when the other sites are online.',
    ),
  );
  sayWrapped(
    'The newest model is computed without your sums. Earlier rounds, exports and the copies that other peers have received still contain them.',
    0,
  );
}

/** The peer must be stopped. Throws if the owner asks for a request that is not delivered, except with `now`. */
export async function settleReplay(options: LeaveOptions): Promise<void> {
  const { store, yes, now, replay, delete: deletes, wait } = options;
  const state = await replayOf(store);
  const isAsked = !replay || (state === 'possible' && !yes && (await confirm(question)));
  const warn = (cause: string, remedy: string): void =>
    printError(
      `Warning: ${cause}Other peers may keep replaying your text. ${deletes ? `Without the key, only ${byFounder}` : remedy}.`,
    );
  if (!now && (isAsked || (state === 'withdrawn' && deletes && !yes)))
    await deliver(store, wait * second).catch(
      advise(
        'not-delivered',
        ' This peer has not left, and nothing was deleted. Try again when an up-to-date peer is online, or pass --now to leave anyway.',
      ),
    );
  else if (isAsked || state === 'withdrawn')
    await deliver(store, Math.min(briefWaitMs, wait * second)).catch(({ message }: Error) =>
      warn(`${message} `, 'Repeat this command when an up-to-date peer is online'),
    );
  else if (state === 'possible' && yes)
    warn('--no-replay was not given. ', 'Repeat this command with it to end that');
}
