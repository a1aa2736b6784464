import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Command } from 'commander';
import { createProgram } from '../src/program.ts';
import { textWidth } from '../src/words/text-width.ts';

const columns = 80;
const program = await createProgram();

const below = (command: Command): readonly Command[] =>
  command.commands.flatMap((inner) => [inner, ...below(inner)]);

function helpOf(command: Command): string {
  let help = '';
  command
    .configureOutput({ writeOut: (text) => (help += text), getOutHelpWidth: () => columns })
    .outputHelp();
  return help;
}

test('murmur help has at most 60 lines, and lists each command on one line under a heading', () => {
  const lines = helpOf(program).trimEnd().split('\n');
  assert.ok(lines.length <= 60, `${lines.length} lines`);
  const rows = lines.map((line) => line.trim().replace(/ +/, ' '));
  for (const command of program.commands) {
    assert.ok(command.helpGroup() && lines.includes(command.helpGroup()), command.name());
    assert.ok(rows.includes(`${command.name()} ${command.summary()}`), command.name());
  }
  assert.deepEqual(
    program.commands.slice(0, 2).map((command) => command.name()),
    ['train', 'join'],
  );
});

test('each command has a summary, a description and an example', () => {
  for (const command of below(program)) {
    assert.ok(command.summary(), command.name());
    assert.match(command.description(), /^[A-Z].*\.$/, command.name());
    assert.match(helpOf(command), new RegExp(`^Examples?:\\n.*murmur (\\w+ )?${command.name()}\\b`, 'm'));
  }
});

test('no line of any help is wider than 80 columns', () => {
  const lines = [program, ...below(program)].flatMap((command) => helpOf(command).split('\n'));
  assert.deepEqual(
    lines.filter((line) => textWidth(line) > columns),
    [],
  );
});

test('commands with many options list the common ones first, and the others under headings', () => {
  const ofPeer = ['--data', '--store', '--privacy', '--device', '--threads', '--listen', '--json', '--help'];
  const common: Readonly<Record<string, readonly string[]>> = {
    train: ofPeer,
    join: ofPeer,
    start: ofPeer,
    init: [
      '--store',
      '--model',
      '--train',
      '--name',
      '--rounds',
      '--address',
      '--closed',
      '--no-closed',
      '--json',
      '--help',
    ],
  };
  for (const [name, flags] of Object.entries(common)) {
    const command = program.commands.find((each) => each.name() === name);
    assert.ok(command, name);
    const [first = '', ...others] = helpOf(command)
      .split('\n\n')
      .filter((section) => /^.*:\n {2}-/.test(section));
    assert.deepEqual(
      [...first.matchAll(/^ {2}(?:-\w, )?(--[\w-]+)/gm)].map(([, flag]) => flag),
      flags,
      name,
    );
    assert.ok(others.length >= 5, name);
  }
});

test('murmur help train has an example of each kind of job, with options that exist', () => {
  const train = program.commands.find((command) => command.name() === 'train') as Command;
  const examples =
    helpOf(train)
      .match(/^ {2}murmur train .*/gm)
      ?.join('\n') ?? '';
  for (const job of [
    /\.jsonl/,
    /train --data \S+ --label/,
    /--observer --schema .* --min-peers/,
    /bert.* --label/,
    /--data \w+\/$/m,
  ])
    assert.match(examples, job);
  const flags = train.options.map(({ long }) => long);
  for (const flag of examples.match(/--[\w-]+/g) ?? []) assert.ok(flags.includes(flag), flag);
});

async function printedBy(...argv: string[]): Promise<string> {
  const typed = await createProgram(argv);
  let text = '';
  for (const command of [typed, ...below(typed)])
    command.configureOutput({ writeOut: (more) => (text += more), getOutHelpWidth: () => columns });
  await assert.rejects(typed.parseAsync(argv, { from: 'user' }), { exitCode: 0 });
  return text;
}

for (const words of [[], ['train'], ['join']])
  test(`${['murmur', ...words].join(' ')} --help fits a screen, begins with examples, and leads to the whole help`, async () => {
    const short = await printedBy(...words, '--help');
    const lines = short.trimEnd().split('\n');
    assert.ok(lines.length <= 50 && lines.every((line) => textWidth(line) <= columns), short);
    assert.equal(
      lines.find((line) => line.endsWith(':')),
      'Examples:',
    );
    assert.doesNotMatch(short, /undefined/);
    assert.ok(short.includes(['murmur help', ...words].join(' ')));
    assert.equal(await printedBy(...words, '-h'), short);
    const command = program.commands.find((each) => each.name() === words[0]) ?? program;
    if (words[0] !== 'train') assert.equal(await printedBy('help', ...words), helpOf(command));
  });

test('murmur help train has the usual options and those of its examples, and --all has every one', async () => {
  const train = program.commands.find((command) => command.name() === 'train') as Command;
  const flagsIn = (help: string) => [...help.matchAll(/^ {2}(?:-\w, )?(--[\w-]+)/gm)].map(([, flag]) => flag);
  const [usual, all] = [await printedBy('help', 'train'), await printedBy('help', 'train', '--all')];
  assert.ok(flagsIn(usual).length <= 28, usual);
  assert.match(usual, /murmur help train --all$/m);
  for (const example of usual.match(/^ {2}murmur train .*/gm) ?? [])
    for (const flag of example.match(/--[\w-]+/g) ?? []) assert.ok(flagsIn(usual).includes(flag), flag);
  assert.deepEqual(new Set(flagsIn(all)), new Set([...train.options.map(({ long }) => long), '--help']));
  assert.ok(`${usual}${all}`.split('\n').every((line) => textWidth(line) <= columns));
  assert.doesNotMatch(all, /undefined/);
});

test('murmur help shows each nested command', async () => {
  const wordsOf = (command: Command): string[] =>
    command.parent ? [...wordsOf(command.parent), command.name()] : [];
  for (const command of program.commands.flatMap(below))
    assert.equal(await printedBy('help', ...wordsOf(command)), helpOf(command));
});
