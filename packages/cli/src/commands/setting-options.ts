/** The flags of a run's settings, from their table. */
import {
  flagOf,
  isSetting,
  type RunSettings,
  type Setting,
  type SettingName,
  settingGroups,
  settingTable,
} from '@murmuration/run';
import { type Command, Option } from 'commander';
import { decimalNumber, wholeNumber } from './options.ts';
import { settingParsers } from './setting-parsers.ts';

/** What zod shows of a number, an enum and a literal. */
interface ValueType {
  readonly isInt?: boolean;
  readonly minValue?: number;
  readonly maxValue?: number;
  readonly enum?: Readonly<Record<string, string>>;
  readonly values?: ReadonlySet<number>;
}

export function settingOption(name: SettingName): Option {
  const { schema, key, argument, help }: Setting = settingTable[name];
  const usual = schema.parse(undefined);
  if (!argument)
    return usual ? new Option(flagOf(`no-${name}`), help) : new Option(flagOf(name), help).default(false);
  const type = schema.unwrap() as ValueType;
  const [placeholder, min = key && type.minValue, max = key && type.maxValue] = argument;
  const option = new Option(`${flagOf(name)} ${placeholder}`, help);
  const choices = type.enum ? Object.keys(type.enum) : type.values;
  if (choices) return option.choices([...choices].map(String)).default(usual?.toString());
  const number = type.isInt ? wholeNumber : decimalNumber;
  const parse = min === undefined || max === undefined ? settingParsers[name] : number(min, max);
  return (parse ? option.argParser(parse as (text: string) => unknown) : option).default(usual);
}

export const initOptions = (): Option[] =>
  Object.entries(settingGroups).flatMap(([heading, group]) =>
    (Object.keys(group) as SettingName[]).flatMap((name) => {
      const option = settingOption(name).helpGroup(heading);
      if (name === 'closed')
        return [
          option,
          new Option('--no-closed', "create an open run: the run's id admits a peer").helpGroup(heading),
        ];
      // Only `train` makes the runs that can weight by samples.
      return name === 'weights' ? option.choices(['equal', 'text']) : option;
    }),
  );

/** The settings of a run that were typed. The library chooses the others: a default here is only for `--help`. */
export const typedSettings = (command: Command): Partial<RunSettings> =>
  Object.fromEntries(
    Object.entries(command.opts())
      .filter(([key]) => isSetting(key) && command.getOptionValueSource(key) === 'cli')
      .map(([key, value]) => [key, key === 'bits' || key === 'frozenBits' ? Number(value) : value]),
  );
