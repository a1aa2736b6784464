/**
 * Follows a tutorial as its reader does. Each `sh` block runs in a shell. A block fenced as `sh keeps-running` has a terminal
 * of its own, and is stopped at the end. A `text` block lists what the block before it must print; `…` stands for any text.
 * One fenced as `text terminal-1` lists, in order, what the first of those terminals prints; with `ctrl-c`, after that key.
 */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';

interface Step {
  readonly script: string;
  readonly keepsRunning: boolean;
  readonly prints: RegExp[];
}

interface Look {
  readonly terminal: number;
  readonly interrupts: boolean;
  readonly prints: RegExp;
}

interface Terminal {
  readonly keepsRunning: boolean;
  readonly child: ChildProcess;
  readonly closed: Promise<unknown>;
  output: string;
}

export interface Reader {
  /** The words that start a shell. */
  readonly shell: readonly string[];
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
  readonly signal: AbortSignal;
}

const patternOf = (line: string): string => line.split('…').map(RegExp.escape).join('.*');

/** What replaces a text of the page, wherever it occurs. */
export type Edits = Readonly<Record<string, string>>;

function stepsOf(page: string, edits: Edits): (Step | Look)[] {
  let text = readFileSync(new URL(`../../${page}`, import.meta.url), 'utf8');
  for (const [before, after] of Object.entries(edits)) {
    assert.ok(text.includes(before), `${page} does not contain ${before}`);
    text = text.replaceAll(before, after);
  }
  const steps: (Step | Look)[] = [];
  for (const [, fence, body = ''] of text.matchAll(/^```(.+?)\n(.*?)\n```$/gms)) {
    const patterns = body.split('\n').map(patternOf);
    const [, terminal, key] = /^text terminal-(\d)( ctrl-c)?$/.exec(fence ?? '') ?? [];
    if (terminal)
      steps.push({ terminal: Number(terminal), interrupts: !!key, prints: RegExp(patterns.join('[^]*')) });
    else if (fence === 'text') (steps.at(-1) as Step).prints.push(...patterns.map((each) => RegExp(each)));
    else {
      assert.match(fence ?? '', /^sh( keeps-running)?$/, `${page} has a block that would not run`);
      steps.push({ script: body, keepsRunning: fence !== 'sh', prints: [] });
    }
  }
  assert.ok(steps.length > 0, `${page} has no commands`);
  return steps;
}

function open(
  { script, keepsRunning }: Step,
  { shell: [program = '', ...words], cwd, env }: Reader,
): Terminal {
  const child = spawn(program, [...words, '-e', '-c', script], {
    cwd,
    env,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const terminal = { keepsRunning, child, closed: once(child, 'close'), output: `$ ${script}\n` };
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (text: string) => {
      terminal.output += text;
      child.emit('printed');
    });
  return terminal;
}

async function stop({ child, closed }: Terminal): Promise<void> {
  child.kill();
  await closed;
}

async function look(
  terminal: Terminal,
  { interrupts, prints }: Look,
  aborted: Promise<unknown>,
): Promise<void> {
  const { child, closed } = terminal;
  if (interrupts) child.kill('SIGINT');
  const ready = new Promise((resolve) =>
    child.on('printed', () => !interrupts && prints.test(terminal.output) && resolve(undefined)),
  );
  if (interrupts || !prints.test(terminal.output)) await Promise.race([ready, closed, aborted]);
  assert.match(terminal.output, prints);
}

export async function followTutorial(page: string, reader: Reader, edits: Edits = {}): Promise<void> {
  const terminals: Terminal[] = [];
  const aborted = once(reader.signal, 'abort');
  const transcript = () => terminals.map(({ output }) => output).join('\n');
  try {
    for (const step of stepsOf(page, edits)) {
      if ('terminal' in step) {
        await look(
          terminals.filter((each) => each.keepsRunning)[step.terminal - 1] as Terminal,
          step,
          aborted,
        );
        continue;
      }
      const terminal = open(step, reader);
      terminals.push(terminal);
      const printed = () => terminal.output.slice(step.script.length + 3);
      const missing = () => step.prints.filter((line) => !line.test(printed()));
      const ready = new Promise((resolve) =>
        terminal.child.on('printed', () => step.keepsRunning && missing().length === 0 && resolve(undefined)),
      );
      await Promise.race([ready, terminal.closed, aborted]);
      assert.deepEqual(missing(), [], transcript());
      if (!step.keepsRunning) assert.equal(terminal.child.exitCode, 0, transcript());
    }
  } finally {
    await Promise.all(terminals.map(stop));
  }
  // A peer whose run is over exits by itself, and may just have released its signal handlers.
  for (const { child, output } of terminals)
    assert.ok(child.exitCode === 0 || child.signalCode === 'SIGTERM', output);
}
