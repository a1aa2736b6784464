import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { sha256 } from '@murmuration/base';
import { decodeStatement } from '../../src/statements/read-statement.ts';
import {
  claimsFixture,
  endingFixture,
  sparesFixture,
  strangersFixture,
  trustedFixture,
  wireFixture,
} from '../wire-fixture.ts';

const read = (name: string): Record<string, string> =>
  JSON.parse(readFileSync(new URL(`../fixtures/${name}`, import.meta.url), 'utf8'));
const fixture = read('wire-1.json');

test('wireFixture equals the bytes of protocol version 1', () => {
  assert.deepEqual(wireFixture(), fixture);
});

test('endingFixture equals the bytes that came with format 2', () => {
  const later = read('wire-2.json');
  assert.deepEqual(endingFixture(), later);
  assert.equal(
    decodeStatement(new Uint8Array(Buffer.from(later.ending ?? '', 'hex')), sha256).kind,
    'ending',
  );
});

test('sparesFixture equals the bytes that came with format 3', () => {
  assert.deepEqual(sparesFixture(), read('wire-3.json'));
});

test('claimsFixture equals the bytes that came with format 4', () => {
  const later = read('wire-4.json');
  assert.deepEqual(claimsFixture(), later);
  const statement = decodeStatement(new Uint8Array(Buffer.from(later.contribution ?? '', 'hex')), sha256);
  assert.ok(statement.kind === 'contribution');
  assert.deepEqual(statement.contribution.claim, {
    epsilon: 7.5,
    delta: 1e-6,
    unit: 'patient',
    mechanism: 'gaussian',
  });
});

test('strangersFixture equals the bytes that came with format 5', () => {
  const later = read('wire-5.json');
  assert.deepEqual(strangersFixture(), later);
  const statement = decodeStatement(new Uint8Array(Buffer.from(later.contribution ?? '', 'hex')), sha256);
  assert.ok(statement.kind === 'contribution');
  assert.deepEqual(statement.contribution.testimony, {
    text: 2 ** 20,
    scores: { height: 15, values: Uint8Array.of(0, 3, 2, 253) },
    results: { height: 8, values: [512_000] },
  });
});

test('trustedFixture equals the bytes that came with format 6', () => {
  const later = read('wire-6.json');
  assert.deepEqual(trustedFixture(), later);
  const statement = decodeStatement(new Uint8Array(Buffer.from(later.contribution ?? '', 'hex')), sha256);
  assert.ok(statement.kind === 'contribution');
  assert.equal(statement.contribution.testimony?.improving, true);
  const offers = [later.offersTraining, later.offersVotes].map((bytes = '') => {
    const offer = decodeStatement(new Uint8Array(Buffer.from(bytes, 'hex')), sha256);
    return offer.kind === 'presence' && offer.presence.offers;
  });
  assert.deepEqual(offers, ['training', 'votes']);
});

test('decodeStatement reads every statement of protocol version 1', () => {
  for (const name of [
    'contribution',
    'presence',
    'proposal',
    'notarize',
    'certificate',
    'leave',
    'rekey',
    'invitationStatement',
  ]) {
    const bytes = new Uint8Array(Buffer.from(fixture[name] as string, 'hex'));
    const { kind } = decodeStatement(bytes, sha256);
    assert.equal(kind, { notarize: 'vote', invitationStatement: 'invitation' }[name] ?? name);
  }
});
