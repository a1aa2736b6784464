import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { AskOptions, ChatOptions } from '@murmuration/run';

/** Runs a program that asks one question and never closes its chat. Rejects unless the program exits by itself. */
export async function askWithoutClosing(options: ChatOptions, question: string, how: AskOptions = {}) {
  const program = `
    import { openChat } from '@murmuration/run';
    const chat = await openChat(${JSON.stringify(options)});
    const answer = await chat.ask(...${JSON.stringify([question, how])});
    console.log(JSON.stringify({ ...chat.model, answer }));`;
  const { stdout } = await promisify(execFile)(
    process.execPath,
    ['--conditions=murmuration-source', '--input-type=module', '--eval', program],
    { cwd: import.meta.dirname, timeout: 120_000 },
  );
  return JSON.parse(stdout);
}
