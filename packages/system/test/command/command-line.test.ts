import assert from 'node:assert/strict';
import { test } from 'node:test';
import { commandLine, quoted } from '../../src/command/command-line.ts';

test('commandLine starts murmur as this process was started', () => {
  const words = ['start', '--store', 'my-run'];
  assert.equal(commandLine(words, undefined), 'murmur start --store my-run');
  assert.equal(commandLine(words, 'npx'), 'murmur start --store my-run');
  for (const script of ['murmur', 'demo'])
    assert.match(commandLine(words, script), /^npm run murmur "?--"? start --store my-run$/);
});

test('commandLine quotes what a shell would take apart', { skip: process.platform === 'win32' }, () => {
  assert.equal(
    commandLine(['eval', '--store', "~/Zoë's run", '--data', '$HOME'], undefined),
    `murmur eval --store '~/Zoë'\\''s run' --data '$HOME'`,
  );
});

test('quoted protects a word from PowerShell', () => {
  for (const word of ['no,yes', '@run', '--', 'C:\\my run', '\\\\host\\c$\\run'])
    assert.equal(quoted(word, 'win32'), `"${word}"`);
  assert.equal(quoted('C:\\my run\\', 'win32'), '"C:\\my run/"');
  assert.equal(quoted("Zoë's $run", 'win32'), "'Zoë''s $run'");
});
