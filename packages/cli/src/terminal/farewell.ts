/** What `murmur leave` shows while the others retire the member. */
import { second } from '@murmuration/base';
import { type Farewell, leave, type PeerStatus } from '@murmuration/run';
import { exitCodes, stopOnSignals } from '@murmuration/system/command';
import { advise } from '../words/advice.ts';
import { createLiveView } from './live-view.ts';

const farewells: Readonly<Record<Farewell, string>> = {
  retired: '',
  'no-member': 'this peer is not a member, so the quorum does not depend on it',
  'last-member':
    'this peer is the last member: no more rounds will be certified. To continue training, create a new run',
  'run-ended': 'the run is over',
  interrupted: '',
};

const seconds = (ms: number): string => `${Math.round(ms / second)} s`;

function waitLine({ phase, round, members, membersConnected }: PeerStatus, times: string): string {
  const at = phase === 'running' ? `round ${round}` : phase;
  return `asked to leave · ${at} · ${membersConnected} of ${members} members connected · ${times}`;
}

/** Waits until the others have retired the peer, and shows how far that is. */
async function awaitRetirement(directory: string, waitMs: number): Promise<Farewell> {
  const view = createLiveView({ output: process.stderr });
  const interrupted = new AbortController();
  const signals = stopOnSignals(() => interrupted.abort());
  try {
    return await leave({
      directory,
      waitMs,
      signal: interrupted.signal,
      onWait: (status, waitedMs) =>
        view.show([waitLine(status, `${seconds(waitedMs)} of ${seconds(waitMs)}`)]),
      onRetired: (peer) => view.tell(`the run continues without ${peer}`),
    });
  } finally {
    signals.dispose();
    view.close();
  }
}

/** Has the others retire the peer of a folder. Returns whether they have, or need not. */
export async function sayFarewell(directory: string, waitMs: number): Promise<boolean> {
  const farewell = await awaitRetirement(directory, waitMs).catch(
    advise(
      'not-retired',
      ' This peer is still a member, and nothing was deleted. Try again when more members are connected, or pass --now. With --now, the peer counts toward the quorum until it is retired for inactivity.',
    ),
  );
  if (farewells[farewell]) console.log(farewells[farewell]);
  if (farewell === 'interrupted') process.exitCode ??= exitCodes.interrupted;
  return farewell !== 'interrupted';
}
