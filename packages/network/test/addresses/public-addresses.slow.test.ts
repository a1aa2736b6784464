import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { runAt, whyNoNamespace } from './namespace.ts';
import { forwarded, hosts, type Outcome } from './public-peers.ts';
import { hub, leafHost, leaves, type Outcome as StarOutcome } from './star.ts';

const skip = whyNoNamespace();
const scriptAt = (name: string): string => fileURLToPath(new URL(name, import.meta.url));

test('createNetwork tells others its public addresses, so that they meet and go on without whom the link named', {
  skip,
}, () => {
  const { afterFirstLeft, announced, remembered } = runAt<Outcome>(hosts, scriptAt('public-peers.ts'));
  assert.deepEqual(afterFirstLeft, [1, 1]);
  for (const address of [`/ip4/${hosts[0]}/tcp/4150/`, `${forwarded}/`])
    assert.ok(
      announced.some((own) => own.startsWith(address)),
      `${announced}`,
    );
  assert.ok(
    remembered.some((address) => address.startsWith(`/ip4/${hosts[1]}/tcp/4150/`)),
    `${remembered}`,
  );
});

test('createNetwork passes all gossip on to peers that nobody else can reach', { skip }, () => {
  const homes = Array.from({ length: leaves }, (_, index) => leafHost(index + 1));
  const { arrived, connectionsOfLeaves } = runAt<StarOutcome>([hub, ...homes], scriptAt('star.ts'));
  assert.equal(connectionsOfLeaves, 1, 'private addresses of strangers were dialled');
  assert.equal(arrived, 1);
});
