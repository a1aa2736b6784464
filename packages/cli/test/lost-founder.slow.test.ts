import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe } from 'node:test';
import { createPeer, type Peer, type PeerEvent } from '@murmuration/peer';
import { parseRunLink } from '@murmuration/run';
import { until } from '../../../test/until.ts';
import { outsideWorld, virtualTest } from '../../../test/virtual-test.ts';
import { type Exit, runMurmur } from './murmur-process.ts';

const directory = mkdtempSync(join(tmpdir(), 'murmuration-lost-'));
const at = (name: string): string => join(directory, name);
const text = at('text.txt');
const tiny = [
  ...['--rounds', '5000', '--steps', '4', '--batch', '2', '--context', '32', '--width', '32'],
  ...['--layers', '1', '--heads', '2', '--grace', '1', '--view-timeout', '2'],
];

async function murmur(...args: string[]): Promise<Exit> {
  const exit = await runMurmur(...args);
  assert.equal(exit.code, 0, exit.stderr);
  return exit;
}

describe('a run of two institutions', () => {
  before(() =>
    writeFileSync(text, Array.from({ length: 400 }, (_, line) => `line ${line} of a text`).join('\n')),
  );
  after(() => rmSync(directory, { recursive: true, force: true }));

  async function start(name: string, link: string, ...known: readonly Peer[]) {
    const { peers: _, ...run } = parseRunLink(link);
    const events: PeerEvent[] = [];
    const bootstrap = known.flatMap((peer) => peer.addresses());
    const network = { listen: ['/ip4/127.0.0.1/tcp/0'], mdns: false, bootstrap };
    const peer = await createPeer(
      { ...run, config: { directory: at(name), data: [text], threads: 1, ...network } },
      { onEvent: (event) => events.push(event) },
    );
    return { peer, events };
  }

  virtualTest(
    'survives the loss of one: the other goes on by a spare key, newcomers join, and who comes back is a guest',
    async () => {
      const other = (await murmur('id', '--store', at('b'))).stdout.trim();
      const founding = ['--founder', other, ...tiny];
      const founded = await murmur(
        'init',
        '--store',
        at('a'),
        '--spare',
        at('drawer.key'),
        '--json',
        ...founding,
      );
      assert.equal(founded.stderr, '');
      const { link } = JSON.parse(founded.stdout) as { link: string };

      const a = await start('a', link);
      const b = await start('b', link, a.peer);
      await until('both have certified two rounds', () =>
        [a, b].every(({ peer }) => peer.status().round >= 2),
      );
      await b.peer.stop();
      cpSync(at('b'), at('old-b'), { recursive: true });
      rmSync(at('b'), { recursive: true });
      await a.peer.stop();

      const signed = await outsideWorld(() =>
        murmur('recover', '--store', at('a'), '--spare', at('drawer.key'), '--yes'),
      );
      assert.match(signed.stderr, /complete\. Start this peer/);
      const [, round = ''] = /after round (\d+)/.exec(signed.stderr) ?? [];
      const left = await start('a', link);
      await until(
        'the founder that is left certifies alone',
        () => left.peer.status().round >= Number(round) + 3,
      );

      const refused = await runMurmur(
        'recover',
        '--store',
        at('old-b'),
        '--spare',
        at('drawer.key'),
        '--yes',
      );
      assert.match(
        refused.stderr,
        /spare key has already signed a recovery statement for 12D3KooW.* after round \d+/,
      );
      const back = await start('old-b', link, left.peer);
      await until('the old key is retired', () => back.events.some(({ kind }) => kind === 'retired'));
      await until('the returned founder follows', () => back.peer.status().round >= Number(round) + 3);
      assert.equal(back.peer.status().role, 'guest');

      const newcomer = (await murmur('id', '--store', at('c'))).stdout.trim();
      const invited = JSON.parse((await murmur('invite', newcomer, '--store', at('a'), '--json')).stdout);
      const c = await start('c', (invited as { link: string }).link, left.peer);
      await until(
        'the newcomer is a member',
        () => c.peer.status().role === 'member' && c.peer.status().phase === 'running',
      );
      const joined = c.peer.status().round;
      await until('all three certify', () =>
        [left, back, c].every(({ peer }) => peer.status().round > joined),
      );
      assert.deepEqual(
        [left, back, c].map(({ peer }) => peer.status().members),
        [2, 2, 2],
      );
    },
  );

  virtualTest(
    'goes on as a new run from the common model where there is no spare key, by the commands of status',
    async () => {
      const other = (await murmur('id', '--store', at('lost'))).stdout.trim();
      const founded = await murmur('init', '--store', at('left'), '--json', '--founder', other, ...tiny);
      assert.match(founded.stderr, /Warning: .*both founders, .*--spare spare\.key/s);
      const { link } = JSON.parse(founded.stdout) as { link: string };
      const left = await start('left', link);
      const lost = await start('lost', link, left.peer);
      await until('both have certified two rounds', () =>
        [left, lost].every(({ peer }) => peer.status().round >= 2),
      );
      await lost.peer.stop();
      rmSync(at('lost'), { recursive: true });
      await until('the other founder is gone', () => left.peer.status().connected === 0);
      const status = () => murmur('status', '--store', at('left'));
      await until('status names a missing member', async () =>
        /missing +member/.test((await status()).stdout),
      );

      const told = await status();
      assert.match(
        told.stdout,
        new RegExp(`missing +member ${other} missing since .*no round can be certified`),
      );
      await left.peer.stop();
      const model = at('our-model');
      const run = at('new-run');
      const commands = [...told.stdout.matchAll(/^ +murmur (.*)$/gm)].map(([, words = '']) =>
        words.replace('our-model', model).replace('new-run', run).split(' '),
      );
      assert.deepEqual(
        commands.map(([command]) => command),
        ['export', 'init'],
      );
      for (const words of commands) await murmur(...words);
      const losses = await Promise.all(
        [at('left'), run].map(async (store) => {
          const measured = await murmur('eval', '--store', store, '--data', text, '--all', '--json');
          return (JSON.parse(measured.stdout) as { loss: number }).loss;
        }),
      );
      assert.ok(Math.abs((losses[0] as number) - (losses[1] as number)) < 1e-4, `${losses}`);
    },
  );
});
