/** A process that appends `count` statements, one command each. With a count of 0 it dies while it holds the lock. */
import { once } from 'node:events';
import { writeCommand } from '../../src/commands/commands.ts';

const [directory = '', id, count] = process.argv.slice(2);
if (count === '0')
  writeCommand(directory, 'exclusions', () => {
    process.kill(process.pid, 'SIGKILL');
    return [];
  });
// All writers begin together, when the test closes their input.
console.log('ready');
await once(process.stdin.resume(), 'end');
for (let index = 0; index < Number(count); index++)
  writeCommand(directory, 'exclusions', (stored = []) => [...stored, Uint8Array.of(Number(id), index)]);
