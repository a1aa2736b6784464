import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { createPeer, textModel } from '@murmuration/peer';
import { found, leave } from '../../src/index.ts';

const directory = mkdtempSync(join(tmpdir(), 'murmuration-leave-'));
after(() => rmSync(directory, { recursive: true }));

test('leave ends by its signal, and says when there is nobody to leave', { timeout: 120_000 }, async () => {
  const text = join(directory, 'text.txt');
  const store = join(directory, 'peer');
  writeFileSync(text, Array.from({ length: 400 }, (_, line) => `line ${line} of a text`).join('\n'));
  await found({
    directory: store,
    name: 'alone',
    rounds: 100_000,
    batch: 2,
    model: textModel({ context: 32, width: 32, layers: 1, heads: 2 }),
  });
  const runs = Promise.withResolvers<void>();
  const peer = await createPeer(
    {
      config: {
        directory: store,
        data: [text],
        threads: 1,
        listen: ['/ip4/127.0.0.1/tcp/0'],
        mdns: false,
      },
    },
    { onEvent: ({ kind }) => kind === 'certified' && runs.resolve() },
  );
  await runs.promise;
  await peer.stop();
  assert.equal(await leave({ directory: store, signal: AbortSignal.abort() }), 'interrupted');
  assert.equal(await leave({ directory: store }), 'last-member');
});
