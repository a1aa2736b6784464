import { test } from 'node:test';
import { checkPool } from './pool.ts';

test('a host merges a volunteer’s delta, which leaves the volunteer', (t) => checkPool(t, () => ({})));
