/** Three peers follow a new learning rate, and then the founder rolls back and replaces the secret. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { PeerEvent } from '@murmuration/peer';
import type { SignedAmendment } from '@murmuration/run';
import { writeData } from '../facts/job.ts';
import { Friend, onLoopback, until } from '../friend.ts';
import { jsonLines, jsonOf, newest, statusOf } from '../json-output.ts';
import type { Trial } from './age.ts';

/** How long a peer with the old link tries to connect. */
const refusalMs = 15_000;

export interface AmendFigures {
  readonly amendPauseSeconds: number;
  readonly weightsDownloaded: boolean;
  readonly rollbackExact: boolean;
  readonly oldLinkRefused: boolean;
}

function eventsSince(friend: Friend, { round }: SignedAmendment): readonly PeerEvent[] {
  const events = jsonLines<PeerEvent>(friend.outputSoFar);
  const at = events.findIndex((event) => event.kind === 'amended' && event.round === round);
  return at < 0 ? [] : events.slice(at);
}

const follows = (friend: Friend, amendment: SignedAmendment): Promise<PeerEvent> =>
  until(() => eventsSince(friend, amendment).find(({ kind }) => kind === 'certified'));

const amend = async (founder: Friend, ...words: readonly string[]): Promise<SignedAmendment> =>
  (await jsonOf<SignedAmendment>(founder, 'amend', '--yes', ...words))[0] as SignedAmendment;

export async function measureAmendments({ murmur, scratch: directory }: Trial): Promise<AmendFigures> {
  const { files } = writeData(directory, { seed: 'lifetime', facts: 400, samples: 2_000, form: 'text' });
  const all = [0, 1, 2, 3].map((index) => new Friend(murmur, join(directory, `peer-${index}`)));
  const [founder, second, third, stranger] = all as [Friend, Friend, Friend, Friend];
  const friends = [founder, second, third];
  const start = (friend: Friend, ...words: readonly string[]): void =>
    friend.start([
      ...words,
      '--data',
      files[all.indexOf(friend) % files.length] as string,
      '--json',
      '--threads',
      '1',
      ...onLoopback,
    ]);
  async function weightsOf(friend: Friend, round: number): Promise<Buffer> {
    const path = join(directory, `round-${round}`);
    await friend.run(['export', path, '--round', `${round}`]);
    return readFileSync(join(path, 'model.safetensors'));
  }
  try {
    start(founder, 'train', '--rounds', '1000');
    const link = await until(() => /murmur1\w+/.exec(founder.outputSoFar)?.[0]);
    for (const friend of [second, third]) start(friend, 'join', link);
    const back = await until(() => {
      const certified = newest(founder, 'certified');
      return certified?.authors.length === friends.length ? certified.round : undefined;
    });
    const before = await weightsOf(founder, back);

    const startedMs = performance.now();
    const changed = await amend(founder, '--learning-rate', '0.001');
    for (const friend of friends) await follows(friend, changed);
    const amendPauseSeconds = Math.round((performance.now() - startedMs) / 100) / 10;
    const weightsDownloaded = friends
      .flatMap((friend) => eventsSince(friend, changed))
      .some(({ kind }) => kind === 'waiting' || kind === 'downloading');

    const undone = await amend(founder, '--from-round', `${back}`, '--new-secret');
    await follows(founder, undone);
    await Promise.all([second.stop(), third.stop()]);
    start(second, 'join', undone.successor?.link as string);
    start(stranger, 'join', link);
    await follows(second, undone);
    await until(() => statusOf(stranger));
    await sleep(refusalMs);
    return {
      amendPauseSeconds,
      weightsDownloaded,
      rollbackExact: before.equals(await weightsOf(second, undone.round)),
      oldLinkRefused: newest(stranger, 'connected') === undefined,
    };
  } finally {
    await Promise.all(all.map((friend) => friend.stop()));
  }
}
