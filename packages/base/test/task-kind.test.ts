import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Cid, SampleSettings } from '../src/index.ts';
import { type TaskKind, taskKindOf } from '../src/index.ts';

const age = { name: 'age', type: 'number', center: 50, scale: 10 } as const;
const tokenizer = { file: 'tokenizer' as Cid, bytes: 1, vocabulary: 8 };
const note = { name: 'note', type: 'text', tokenizer, context: 8 } as const;
const label = { name: 'outcome', classes: ['no', 'yes'] };

const examples: Record<TaskKind, SampleSettings> = {
  'language-model': { kind: 'text', tokenizer, context: 8 },
  'text-classifier': { kind: 'table', columns: [note], label },
  'table-classifier': { kind: 'table', columns: [age], label },
  'table-regression': { kind: 'table', columns: [age], label: { name: 'days', center: 3, scale: 2 } },
  'array-model': { kind: 'arrays', classes: label.classes },
};

test('taskKindOf derives each kind from the settings', () => {
  assert.deepEqual(Object.values(examples).map(taskKindOf), Object.keys(examples));
});
