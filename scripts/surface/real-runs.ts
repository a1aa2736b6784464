/** What only running the command shows: the settings that it founds runs with, its exit codes, and its HTTP responses. */
import type { ChildProcess } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { mock } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { settingsOf } from '@murmuration/run';
import { main } from '../../packages/cli/src/entry.ts';
import { exitCodes } from '../../packages/cli/src/exit-codes.ts';
import { servedPage } from '../../packages/cli/src/page/page-files.ts';
import { exitOf, isKind, lineOf, startMurmur } from '../../packages/cli/test/murmur-process.ts';
import { writeTinyChatModel } from '../../test/tiny-chat-model.ts';
import { apiResponses, dashboardResponses } from './responses.ts';
import { valueLines } from './value-lines.ts';

type Lines = Record<'defaults' | 'exitCodes' | 'http', string[]>;

/** In this process, which has loaded the command already, and without its output. */
async function exitCodeOf(args: readonly string[]): Promise<number> {
  for (const stream of [process.stdout, process.stderr]) mock.method(stream, 'write', () => true);
  try {
    return await main(args);
  } finally {
    mock.restoreAll();
    process.exitCode = undefined;
  }
}

/** Keys, random seeds, and the hashes and sizes of files are no defaults. */
const incidental = /\$\.(nonce|founders|initial\.seed|model\.bytes)\b|: "baf\w+"$/;

const settingsLines = async (label: string, store: string): Promise<string[]> =>
  valueLines(`${label} $`, await settingsOf(store), JSON.stringify).filter((line) => !incidental.test(line));

/** Runs a server until `use` is done with it, and stops it with a signal. Returns its exit code. */
async function whileServing(
  args: readonly string[],
  signal: NodeJS.Signals,
  use: (child: ChildProcess) => Promise<void>,
): Promise<number | null> {
  const child = startMurmur(args);
  const exit = exitOf(child);
  try {
    await use(child);
  } catch (cause) {
    child.kill('SIGKILL');
    throw new Error(`murmur ${args.join(' ')} failed: ${(await exit).stderr}`, { cause });
  }
  child.kill(signal);
  return (await exit).code;
}

/** A peer prints the address of its dashboard only to a terminal. */
async function dashboardOf(peer: ChildProcess, store: string): Promise<URL> {
  while (peer.exitCode === null && peer.signalCode === null) {
    const address = await servedPage(store);
    if (address) return new URL(address);
    await sleep(100);
  }
  throw new Error('the peer ended before it served its dashboard');
}

async function runIn(folder: string): Promise<Lines> {
  const lines: Lines = { defaults: [], exitCodes: valueLines('exitCodes', exitCodes, String), http: [] };
  const places: Readonly<Record<string, string>> = Object.fromEntries(
    ['NEW', 'STRANGERS', 'LORA', 'TUNED', 'MISSING', 'MODEL', 'DATA.jsonl'].map((name) => [
      name,
      join(folder, name),
    ]),
  );
  const at = (word: string): string => places[word] ?? word;
  const argsOf = (line: string): string[] => line.split(' ').map(at);
  const run = async (line: string): Promise<void> => {
    lines.exitCodes.push(`murmur ${line}: ${await exitCodeOf(argsOf(line))}`);
  };

  const chats = Array.from({ length: 40 }, (_, index) => ({
    messages: [
      { role: 'user', content: `what follows ${index} ?` },
      { role: 'assistant', content: `${index + 1} follows ${index} .` },
    ],
  }));
  const text = chats.map((chat) => JSON.stringify(chat)).join('\n');
  writeFileSync(at('DATA.jsonl'), text);
  await writeTinyChatModel(at('MODEL'), text);

  for (const [command, store] of [
    ['init', 'NEW'],
    ['init --strangers', 'STRANGERS'],
    ['init --model MODEL --train lora', 'LORA'],
  ] as const) {
    await run(`${command} --store ${store}`);
    lines.defaults.push(...(await settingsLines(`murmur ${command}`, at(store))));
  }
  for (const line of [
    '--help',
    '--version',
    'no-such-command',
    'status --no-such-flag',
    'init --rounds 0',
    'init --name again --store NEW',
    'status --store MISSING',
    'status --store NEW',
    'status --store NEW --alive',
  ])
    await run(line);

  const train = 'train MODEL --data DATA.jsonl';
  const loopback = '--listen /ip4/127.0.0.1/tcp/0 --no-mdns --page 127.0.0.1:0 --threads 1 --on-battery';
  const trained = await whileServing(argsOf(`${train} --store TUNED ${loopback}`), 'SIGINT', async (peer) => {
    lines.http.push(...(await dashboardResponses(await dashboardOf(peer, at('TUNED')))));
  });
  lines.defaults.push(...(await settingsLines(`murmur ${train}`, at('TUNED'))));
  const key = 'surface-test-key';
  const serve = `serve --model MODEL --listen 127.0.0.1:0 --key ${key} --json`;
  const served = await whileServing(argsOf(serve), 'SIGTERM', async (server) => {
    const { url } = await lineOf(server, isKind('listening'));
    lines.http.push(...(await apiResponses(new URL(url as string), key)));
  });
  lines.exitCodes.push(`murmur train, after SIGINT: ${trained}`, `murmur serve, after SIGTERM: ${served}`);
  return lines;
}

export async function realRuns(): Promise<Lines> {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-surface-'));
  // Each call of `main` listens to it.
  process.stdout.setMaxListeners(0);
  try {
    return await runIn(folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
