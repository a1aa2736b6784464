import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeCbor } from '@murmuration/base';
import { openStore } from '@murmuration/store';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { systemClock } from '../src/clock.ts';
import { PoolLink } from '../src/pool/pool-link.ts';

test('PoolLink does not serve an excluded volunteer that is still connected', async (t) => {
  const store = openStore({ directory: temporaryFolder(t) });
  try {
    const handlers = [];
    const link = new PoolLink({
      store,
      clock: systemClock,
      session: () => ({ loop: { host: { serve: async () => 'served' } } }),
    });
    link.onNetwork({ servePool: (handler) => handlers.push(handler) });
    store.putSetting('excluded-peers', encodeCbor(['ada']));
    assert.equal(await handlers[0]('bo'), 'served');
    await assert.rejects(handlers[0]('ada'), /excluded/);
  } finally {
    store.close();
  }
});
