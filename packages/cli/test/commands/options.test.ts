import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  collectAddresses,
  collectListening,
  decimalNumber,
  shortText,
  wholeNumber,
} from '../../src/commands/options.ts';

test('wholeNumber takes the numbers of its range, and no blank', () => {
  const parse = wholeNumber(0, 10);
  assert.deepEqual(['0', '10', ' 7 '].map(parse), [0, 10, 7]);
  for (const text of ['', ' ', '-1', '11', '1.5', 'seven', 'NaN'])
    assert.throws(() => parse(text), /Expected a whole number from 0 to 10/, text);
});

test('decimalNumber takes the numbers of its range, and no blank', () => {
  const parse = decimalNumber(0, 1);
  assert.deepEqual(['0', '1', '0.25', '1e-3'].map(parse), [0, 1, 0.25, 0.001]);
  for (const text of ['', ' ', '-0.1', '1.01', 'half', 'NaN'])
    assert.throws(() => parse(text), /Expected a number from 0 to 1/, text);
});

test('shortText takes what a run can be called', () => {
  const parse = shortText(64);
  for (const text of ['a', ' two words ', 'é'.repeat(64)]) assert.equal(parse(text), text);
  for (const text of ['', ' ']) assert.throws(() => parse(text), /Expected 1 to 64 characters, got 0/);
  assert.throws(() => parse('a'.repeat(65)), /Expected 1 to 64 characters, got 65/);
});

test('collectListening takes ports and multiaddrs', () => {
  assert.deepEqual(collectListening('4150', ['/ip4/127.0.0.1/tcp/0']), ['/ip4/127.0.0.1/tcp/0', '4150']);
  for (const text of ['', '-5', '70000', '4150.5', 'home', '127.0.0.1:4150'])
    assert.throws(() => collectListening(text, []), /Expected a port up to 65535, or a multiaddr/, text);
});

test('collectAddresses takes no address without a port', () => {
  const address = '/dns4/peer.example.org/tcp/4150';
  assert.deepEqual(collectAddresses(address, undefined), [address]);
  for (const text of ['', '4150', '203.0.113.7:4150', '/ip4/203.0.113.7', '/ip4/203.0.113.7/tcp/0'])
    assert.throws(() => collectAddresses(text, []), /Expected a multiaddr with a TCP port/, text);
});
