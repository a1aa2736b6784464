import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { createPeer } from '@murmuration/peer';
import { backUp, join, restore, train } from '@murmuration/run';
import { volunteerParts } from '../packages/cli/src/words/pool-in-words.ts';
import { until } from './until.ts';
import { inWorld } from './world/world.ts';

const run = { width: 16, layers: 1, heads: 1, context: 32, batch: 2, steps: 2, rounds: 1000, minRound: 5 };

test('a volunteer keeps the rounds that its restored host has lost, and reports the fork', () =>
  inWorld(async ({ folder }) => {
    function owner(name) {
      const text = `${folder}/${name}.txt`;
      writeFileSync(text, Array.from({ length: 400 }, (_, line) => `${name} ${line * 7919}`).join('\n'));
      return {
        directory: `${folder}/${name}`,
        data: [text],
        listen: ['/ip4/127.0.0.1/tcp/0'],
        mdns: false,
        device: 'cpu',
        threads: 1,
      };
    }
    const [file, directory, events] = [`${folder}/backup`, `${folder}/restored`, []];
    const host = await train({ ...owner('host'), ...run, pool: 2 });
    const { peer } = await join(host.link, { ...owner('volunteer'), onEvent: (event) => events.push(event) });
    const reaches = (round) =>
      until(`round ${round}`, () => events.some(({ status }) => status?.round >= round));
    const isForked = () => events.some((event) => event.isForked);
    await reaches(1);
    await backUp({ directory: `${folder}/host`, file });
    await reaches(4);
    await host.peer.stop();
    assert.equal(isForked(), false);
    await restore({ directory, file });
    await createPeer({ config: { directory } });
    await until('it notices', isForked);
    assert.match(volunteerParts(peer.status().volunteer).join(), /restored.*new --store/);
    assert.match(volunteerParts({ state: 'resting', isForked: true }).join(), /of the others.*new --store/);
    assert.equal(peer.status().round, 4);
  }));
