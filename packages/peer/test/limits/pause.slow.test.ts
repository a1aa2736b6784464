import assert from 'node:assert/strict';
import { virtualTest } from '../../../../test/virtual-test.ts';
import { createStage } from '../stage.ts';

virtualTest(
  'a paused peer trains nothing, also after a restart, and holds up no round; then it resumes',
  async (t) => {
    const { start } = await createStage(t, { founders: 2, rounds: 100_000 });
    const first = await start();
    const bootstrap = [first.peer.addresses()[0] as string];
    const { peer, events, until } = await start({ bootstrap }, 1);
    await until(() => events.some((event) => event.kind === 'certified' && event.own));
    peer.pause();
    assert.deepEqual(peer.status().rests, { reason: 'paused' });
    const { round } = peer.status();
    // Waiting for the paused one would take a minute for each of the next four rounds.
    await until(() => peer.status().round >= round + 12);
    const late = events.flatMap((event) =>
      event.kind === 'certified' && event.round > round + 8 ? [event] : [],
    );
    assert.ok(late.length > 0 && late.every(({ own }) => !own));
    await peer.stop();

    const again = await start({ bootstrap }, 1);
    const restartRound = first.peer.status().round;
    await again.until(() => again.peer.status().round >= restartRound + 4);
    const paused = again.peer.status();
    assert.deepEqual(paused.rests, { reason: 'paused' });
    assert.equal(paused.step, 0, 'no inner step in the rounds since the restart');
    again.peer.resume();
    await again.until(() => again.events.some((event) => event.kind === 'certified' && event.own));
    assert.equal(again.peer.status().rests, undefined);
    assert.deepEqual(
      again.events.flatMap(({ kind }) => (kind === 'rests' || kind === 'trains-on' ? [kind] : [])),
      ['rests', 'trains-on'],
    );
  },
);
