import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { test } from 'node:test';
import { protocolFile, pythonFolder } from '../src/shipped.ts';
import { pythonEnvironment, trainerCommand } from '../src/trainer-command.ts';

test('trainerCommand has what is launched take the place of python3', () => {
  const { command, environment } = trainerCommand({ program: ['torch', '--compile'] });
  assert.deepEqual(command, ['python3', '-m', 'murmuration_trainer', '--compile']);
  assert.ok(environment?.PYTHONPATH?.startsWith(pythonFolder));
  assert.deepEqual(
    trainerCommand({ program: ['torch'], launch: ['torchrun', '--nproc-per-node', '8'] }).command,
    ['torchrun', '--nproc-per-node', '8', '-m', 'murmuration_trainer'],
  );
});

test('trainerCommand starts any other program as it is', () => {
  const program = ['/srv/mine.py', '--x'];
  assert.deepEqual(trainerCommand({ program }), { command: program });
  assert.deepEqual(trainerCommand({ program, launch: ['python3', '-u'] }).command, [
    'python3',
    '-u',
    ...program,
  ]);
});

test('pythonEnvironment keeps the folders that were there', () => {
  assert.equal(pythonEnvironment('').PYTHONPATH, pythonFolder);
  assert.equal(pythonEnvironment('/a').PYTHONPATH, `${pythonFolder}${delimiter}/a`);
});

test('what comes along is there', () => {
  assert.ok(existsSync(join(pythonFolder, 'murmuration_trainer')));
  for (const path of [join(pythonFolder, '../examples'), protocolFile]) assert.ok(existsSync(path), path);
});
