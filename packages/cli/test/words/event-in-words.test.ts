import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cidOf, peerIdOf, sha256 } from '@murmuration/base';
import { eventInWords } from '../../src/words/event-in-words.ts';

const peer = peerIdOf(sha256(Uint8Array.of(1)));
const opening = cidOf(Uint8Array.of(1), 'dag-cbor');

test('eventInWords tells what becomes of a run without its quorum', () => {
  const told = {
    opened: /after round 17: provisional rounds continue with 2 members/,
    adopted: /adopted the provisional rounds after round 17/,
    abandoned: /rounds after round 17 were discarded/,
    reopened: /founders reopened the run after round 17, with 2 members/,
    overtaken: /after round 17 had no effect/,
  } as const;
  for (const state of Object.keys(told) as (keyof typeof told)[])
    assert.match(
      eventInWords({ kind: 'recovery', state, opening, listed: [peer, peer], round: 17 }) ?? '',
      told[state],
    );
});

test('eventInWords calls the checkpoint of a link a trusted block', () => {
  assert.equal(
    eventInWords({ kind: 'waiting', for: 'checkpoint' }),
    'waiting for a peer that has the trusted block',
  );
  assert.equal(
    eventInWords({ kind: 'waiting', for: 'tokenizer' }),
    'waiting for a peer that has the tokenizer',
  );
});

test('eventInWords says why a member is one no more', () => {
  const wordsFor = (reason: 'leave' | 'silent' | 'reopened') =>
    eventInWords({ kind: 'retired', peer, epoch: 3, reason });
  assert.match(wordsFor('leave') ?? '', /as of membership epoch 3: it asked to leave/);
  assert.match(wordsFor('silent') ?? '', /inactive for too long/);
  assert.match(wordsFor('reopened') ?? '', /the founders reopened the run without it/);
});

test('eventInWords says in one line what a peer could not train on, and what it did about that', () => {
  const reset = { kind: 'training-reset', count: 1, step: 9, learningRateShare: 0.25 } as const;
  const words = (changes: { readonly lostSteps: number; readonly stuck: boolean }): string =>
    eventInWords({ ...reset, ...changes }) ?? '';
  assert.match(words({ lostSteps: 3, stuck: false }), /discarding the last 3 steps, temporarily at 25 % of/);
  assert.doesNotMatch(words({ lostSteps: 0, stuck: false }), /discarding/);
  assert.match(words({ lostSteps: 0, stuck: true }), /retries periodically/);
  const skipped = {
    kind: 'samples-skipped',
    first: 'x.npy: input x, row 7: expected finite values, got NaN',
  } as const;
  assert.match(eventInWords({ ...skipped, count: 1 }) ?? '', /^skipped a training sample: x\.npy.* row 7/);
  assert.match(eventInWords({ ...skipped, count: 3 }) ?? '', /^skipped 3 training samples, .* row 7/);
  assert.match(
    eventInWords({ kind: 'steps-skipped', count: 2, step: 9 }) ?? '',
    /^2 training steps were skipped/,
  );
});

test('eventInWords says where a copy was seen, without the id that both have', () => {
  const wordsFor = (address: string) =>
    eventInWords({ kind: 'copied', address: `${address}/p2p/${peer}`, startedMs: 1 });
  assert.match(
    wordsFor('/ip4/127.0.0.1/tcp/4150') ?? '',
    /was started at \/ip4\/127\.0\.0\.1\/tcp\/4150\. A key/,
  );
  const relayed = `/ip4/127.0.0.1/tcp/4150/p2p/${peer}/p2p-circuit`;
  assert.ok(wordsFor(relayed)?.includes(`was started at ${relayed}. A key`));
});

test('eventInWords says once that results hold the run, and that they do so no more', () => {
  const result = { name: 'harm', kind: 'prompts', value: 900_000, limit: { atLeast: 950_000 } } as const;
  const words = (isHeld: boolean, wasHeld: boolean): string => {
    const results = [{ ...result, isBeyond: isHeld }];
    return eventInWords({ kind: 'evaluated', round: 40, results, isHeld, wasHeld }) ?? '';
  };
  assert.match(
    words(true, false),
    /harm: 90\.0 % good replies \(limit: at least 95\.0 %\)\. Training continues, but/,
  );
  assert.match(words(true, true), /\(limit: at least 95\.0 %\)$/);
  assert.match(words(false, true), /good replies\. All results are within their limits again$/);
});

test('eventInWords calls only random weights newly initialized', () => {
  const device = { wish: 'cpu', name: 'cpu', reason: '' } as const;
  const opened = { kind: 'opened', head: 0, parameters: 1_000, restored: false, device } as const;
  assert.match(eventInWords(opened) ?? '', /parameters, newly initialized/);
  assert.match(
    eventInWords({ ...opened, hasGivenWeights: true }) ?? '',
    /parameters, with the weights of the founder's model/,
  );
});

test('eventInWords says who trains, when it has ended, and what would be faster', () => {
  const device = { wish: 'auto', name: 'cpu', reason: 'a trainer does the inner steps' } as const;
  const opened = { kind: 'opened', head: 0, parameters: 1_000, restored: false, device } as const;
  assert.match(
    eventInWords({ ...opened, trainer: 'PyTorch 2.13 on CPU' }) ?? '',
    /\ntrained by PyTorch 2\.13 on CPU$/,
  );
  const stopped = { kind: 'trainer-stopped', count: 1, reason: 'the trainer ended (SIGKILL)' } as const;
  assert.equal(
    eventInWords({ ...stopped, secondsToStart: 2 }),
    'restarting the trainer from the last state in 2 s (this peer keeps voting): the trainer ended (SIGKILL)',
  );
  const awaited = {
    kind: 'trainer-awaited',
    count: 1,
    seconds: 20,
    isAtWork: false,
    output: 'output.log',
  } as const;
  assert.match(eventInWords({ ...awaited, isConnected: false }) ?? '', /not connected yet.*output\.log$/);
  assert.match(
    eventInWords({ ...awaited, isConnected: true, isAtWork: true }) ?? '',
    /no message from the trainer for 20 s: it may be hung/,
  );
  assert.match(
    eventInWords({ kind: 'faster-trainer', device: 'NVIDIA H200', speed: 61.4 }) ?? '',
    /61 times as fast on NVIDIA H200: to train there, run `murmur start --trainer torch`/,
  );
});
