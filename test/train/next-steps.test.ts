import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { train } from '@murmuration/run';
import {
  betterRoundInWords,
  tellNextSteps,
  tellStopped,
} from '../../packages/cli/src/terminal/next-steps.ts';
import { enterFolder, peerOptions } from './local-peer.ts';

test('betterRoundInWords offers --best after a clear rise, but not to a private peer', () => {
  const at = (loss, privacy) =>
    betterRoundInWords({ outcome: { gain: {} }, heldOut: { loss, best: { round: 13, loss: 1 } }, privacy });
  assert.match(at(1.05), /round 13 .*--best/);
  assert.deepEqual([at(1.01), at(1.05, {})], [undefined, undefined]);
});

test('betterRoundInWords does not offer --best when both losses are nearly 0', () => {
  const heldOut = { loss: 0.0003, best: { round: 37, loss: 0.0002 } };
  assert.equal(betterRoundInWords({ outcome: { gain: {} }, heldOut }), undefined);
});

test('tellNextSteps waits for the sums of all sites, and tellStopped names pending ones', async (t) => {
  enterFolder(t);
  writeFileSync('schema.toml', 'label = "died"\n[columns]\nward = [1, 2]\ndied = [0, 1]');
  await (await train({ ...peerOptions, role: 'observer', schema: 'schema.toml' })).peer.stop();
  const [lines, listeners, store] = [[], new Set(), peerOptions.directory];
  const status = { round: 3, phase: 'ended', secure: { sums: 1, complete: false } };
  const peer = {
    status: () => status,
    on: (listener) => listeners.add(listener) && (() => listeners.delete(listener)),
  };
  const emit = (kind) => Promise.all([...listeners].map((listener) => listener({ kind })));
  const told = Promise.withResolvers();
  const print = (line) => told.resolve(lines.push(line));
  const view = { tell: print, give: print };
  tellNextSteps(peer, view, { store, serves: false });
  const ended = emit('ended');
  await told.promise;
  await tellStopped(status, view, store);
  assert.match(lines.splice(0).join(), /^keep this peer running[^,]*,stopped before the results were summed/);
  status.secure.complete = true;
  await Promise.all([emit('summed'), ended]);
  assert.match(lines.join(), /^the model is ready.* eval --all-sites/);
});
