/** Commands, arguments and flags as commander has them. The names of values are help text, and are left out. */
import type { Argument, Command, Option } from 'commander';

/** What a parser makes of these shows its type and the lower end of its range. */
const probes = ['0', '0.5', '1', '1000', 'none', 'text'];

function parserFacts({ parseArg, argChoices }: Option | Argument): string[] {
  if (argChoices) return argChoices.map((choice) => `may be ${choice}`);
  if (!parseArg) return ['accepts anything'];
  const accepted = probes.flatMap((probe) => {
    try {
      return [{ probe, value: parseArg<unknown>(probe, undefined) }];
    } catch {
      return [];
    }
  });
  return (accepted.length === probes.length ? accepted.slice(-1) : accepted).map(
    ({ probe, value }) => `reads ${probe} as ${JSON.stringify(value)}`,
  );
}

function optionLines(command: Command, option: Option): string[] {
  const { implied, conflictsWith } = option as Option & { implied?: object; conflictsWith: string[] };
  const value = `${option.required ? ' <value>' : option.optional ? ' [value]' : ''}${option.variadic ? '...' : ''}`;
  const conflicts = conflictsWith.length > 0 ? `, not with ${conflictsWith.toSorted().join(' or ')}` : '';
  // Commander gives `--no-x` without `--x` its default only when it parses.
  const isLoneNegation =
    option.negate &&
    !command.options.some((other) => !other.negate && other.attributeName() === option.attributeName());
  const fallback = command.getOptionValue(option.attributeName()) ?? (isLoneNegation || undefined);
  const facts = [
    `default ${JSON.stringify(fallback) ?? 'unset'}${conflicts}`,
    ...(value ? parserFacts(option) : []),
    ...(option.short && option.long ? [`also ${option.short}`] : []),
    ...(option.envVar ? [`also $${option.envVar}`] : []),
    ...(option.presetArg === undefined ? [] : [`alone is ${JSON.stringify(option.presetArg)}`]),
    ...(implied ? [`implies ${JSON.stringify(implied)}`] : []),
  ];
  return facts.map((fact) => `${option.long ?? option.short}${value} ${fact}`);
}

function argumentLines(argument: Argument, index: number): string[] {
  const name = `argument ${index + 1}${argument.variadic ? '...' : ''}`;
  const facts = [`default ${JSON.stringify(argument.defaultValue) ?? 'unset'}`, ...parserFacts(argument)];
  return facts.map((fact) => `${name} ${fact}`);
}

export function commandLines(command: Command, above: readonly string[] = []): string[] {
  const words = [...above, command.name()];
  const required = [
    `${command.registeredArguments.filter((argument) => argument.required).length} arguments`,
    ...command.options.flatMap(({ mandatory, long }) => (mandatory ? `${long}` : [])).sort(),
  ];
  const own = [
    `requires ${required.join(', ')}`,
    ...command.aliases().map((alias) => `also ${alias}`),
    ...command.registeredArguments.flatMap(argumentLines),
    ...command.options.flatMap((option) => optionLines(command, option)),
  ];
  return [
    ...own.map((line) => `${words.join(' ')}: ${line}`),
    ...command.commands.flatMap((inner) => commandLines(inner, words)),
  ];
}
