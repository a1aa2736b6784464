/** What defends a run in which anybody may train along, as `murmur init` takes it. */
import { type Preparation, preparations } from '@murmuration/base';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { decimalNumber, wholeNumber } from './options.ts';

function preparationsOf(text: string): readonly Preparation[] {
  const words = text.split(',').map((word) => word.trim());
  const known = words.map((word) => preparations.find((name) => name === word));
  if (known.includes(undefined) || new Set(words).size < words.length)
    throw new InvalidArgumentError(
      `expected some of ${preparations.join(',')}, each once, got ${JSON.stringify(text)}`,
    );
  return known as Preparation[];
}

export const withStrangersOptions = (command: Command): Command =>
  command
    .optionsGroup('Untrusted peers and poisoning:')
    .option(
      '--strangers',
      'defend against untrusted peers; short for --quorum byzantine --weights text --before ' +
        'copies,opposites --scores weigh --liars 0.25; only invited members vote',
      false,
    )
    .option(
      '--liars <share>',
      'assumed fraction of Byzantine peers, below 0.5; robust aggregation assumes 0.25 by default',
      decimalNumber(0.001, 0.499),
    )
    .option(
      '--before <list>',
      'steps before --aggregation, comma-separated: copies (down-weight near-duplicate deltas), ' +
        'opposites (drop opposing deltas), buckets (bucketing), neighbours (nearest-neighbor mixing)',
      preparationsOf,
    )
    .addOption(
      new Option(
        '--weights <what>',
        'aggregation weights: equal for all members, or by the amount of text that each peer contributes',
      )
        .choices(['equal', 'text'])
        .default('equal'),
    )
    .addOption(
      new Option(
        '--scores <use>',
        "members score other peers' deltas on their own validation split; shown only reports the scores, " +
          'weigh also down-weights harmful peers',
      )
        .choices(['none', 'shown', 'weigh'])
        .default('none'),
    );

export const withPoolSettings = (command: Command): Command =>
  command
    .option(
      '--min-round <seconds>',
      'shortest round of a public run, in which volunteers download and train; at first chosen from the size of the model',
      decimalNumber(0.1, 86_400),
    )
    .option(
      '--anonymous-share <share>',
      'the most that uninvited volunteers weigh together in a pool; at first 0.2',
      decimalNumber(0.001, 0.999),
    );

export const withPublicOptions = (command: Command): Command =>
  withPoolSettings(
    command
      .optionsGroup('Public runs:')
      .option(
        '--pool <places>',
        'create a public run, and host this many volunteers; implies --strangers',
        wholeNumber(1, 1_024),
      ),
  );
