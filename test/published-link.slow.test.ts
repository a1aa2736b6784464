import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { currentLink, formatRunWord } from '@murmuration/run';
import { exitOf, startMurmur } from '../packages/cli/test/murmur-process.ts';
import { amendableRun } from './amend/amended-run.ts';

async function offerAt(address: string): Promise<string> {
  let updates = '';
  for await (const chunk of (await fetch(new URL('updates', address))).body) {
    updates += Buffer.from(chunk);
    const offer = /"join":\{.*?\}/.exec(updates);
    if (offer) return offer[0];
  }
  assert.fail(updates);
}

test('a public dashboard shows its link only with --publish-link, and names that option', async (t) => {
  const { start } = await amendableRun(t, { pools: { roundMs: 5_000 } });
  const link = formatRunWord(await currentLink((await start(0, {}, { pool: 1 })).directory));
  for (const flags of [[], ['--publish-link']]) {
    const page = startMurmur(['page', link, '--listen', '127.0.0.1:0', '--no-mdns', ...flags]);
    const exit = exitOf(page);
    t.after(() => page.kill() && exit);
    const [address] = await once(page.stdout, 'data');
    assert.equal((await offerAt(`${address}`.trim())).includes('murmur1'), flags.length > 0);
    page.kill();
    assert.equal((await exit).stderr.includes('--publish-link'), flags.length === 0);
  }
});
