import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeNode } from '../../src/onnx/describe-node.ts';

test('describeNode says the name, or what an unnamed node makes', () => {
  const node = { name: '', operator: 'Add', outputs: ['', 'x'] };
  assert.equal(describeNode({ ...node, name: '/fc/Add' }), 'node "/fc/Add" (Add)');
  assert.equal(describeNode(node), 'an unnamed Add with output "x"');
  assert.equal(describeNode({ ...node, outputs: [] }), 'an unnamed Add');
});
