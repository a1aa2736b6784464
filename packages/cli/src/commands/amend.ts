import type { Overrides } from '@murmuration/recipe';
import {
  type AmendmentPlan,
  type AmendOptions,
  acceptAmendment,
  amend,
  type Setting,
  type SettingName,
  type SignedAmendment,
  settingsIn,
  settingTable,
} from '@murmuration/run';
import { processUsing } from '@murmuration/store';
import { commandLine } from '@murmuration/system/command';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { printError } from '../print-error.ts';
import { confirm } from '../terminal/confirm.ts';
import { consequencesOf, reviewInWords } from '../words/review-in-words.ts';
import { addOverride, collect, type StoreOptions, wholeNumber, withJson, withStore } from './options.ts';
import { settingOption } from './setting-options.ts';

interface AmendCommandOptions
  extends StoreOptions,
    Omit<AmendOptions, 'directory' | 'statement' | 'spares' | 'confirm'> {
  readonly yes: boolean;
  readonly accept?: boolean;
  readonly set?: Overrides;
  readonly spare?: readonly string[];
}

function tellSigned(
  { successor, statement, signed, needed, newSecret }: SignedAmendment,
  store: string,
  isRunning: boolean,
): void {
  if (signed.length < needed) {
    printError(
      `${signed.length} of ${needed} founders have signed. The next one runs \`murmur amend\` with this statement${newSecret ? ', which contains the new secret' : ''}:`,
    );
    console.log(statement);
  } else if (newSecret && !successor?.link)
    printError('Signed. Once this peer has followed, `murmur link` prints the new link for the others.');
  else if (newSecret) {
    printError('Signed. The others run `murmur join` with this link, in their data directories:');
    console.log(successor?.link);
  } else printError('Signed. Links stay valid.');
  if (!isRunning)
    printError(`The amendment needs this peer to run:\n  ${commandLine(['start', '--store', store])}`);
}

async function amendOrAccept(
  statement: string | undefined,
  { store, json, yes, accept, spare = [], set, ...wish }: AmendCommandOptions,
): Promise<void> {
  const isRunning = processUsing(store) !== undefined;
  const review = async (plan: AmendmentPlan): Promise<boolean> => {
    printError([reviewInWords(plan), ...(accept ? [] : consequencesOf(plan, isRunning))].join('\n'));
    return yes || confirm(`${accept ? 'Accept' : 'Sign'} this? [y/N] `);
  };
  if (accept) {
    const plan = await acceptAmendment({ directory: store, confirm: review });
    return console.log(
      json ? JSON.stringify(plan) : `Accepted. The peer follows ${isRunning ? 'now' : 'at its next start'}.`,
    );
  }
  const done = await amend({
    ...wish,
    ...settingsIn(set),
    directory: store,
    ...(statement !== undefined && { statement }),
    spares: spare,
    confirm: review,
  });
  if (json) console.log(JSON.stringify(done));
  else tellSigned(done, store, isRunning);
}

const unlikeInit: Readonly<Record<string, object>> = {
  founder: { description: 'add a founder; repeatable' },
  rounds: { flags: '--rounds <round>', description: 'last round of the run and of its schedule' },
  grace: { description: 'how long a round waits for a straggler' },
  weights: { description: "what a peer's weight follows" },
  bits: {
    description: 'bits per sent value: 1, 2, 4 or 8',
    argChoices: undefined,
    parseArg: wholeNumber(1, 8),
  },
};

function addAmendedKey(text: string, before?: Overrides): Overrides {
  const keys = Object.values<Setting>(settingTable).flatMap(({ key, amendable }) => (amendable && key) ?? []);
  const key = keys.find((each) => each === text.split('=')[0]?.trim());
  const given = key && addOverride(text);
  if (given && given[key] !== 'default') return { ...before, ...given };
  throw new InvalidArgumentError(`An amendment can give a value only to ${keys.join(', ')}.`);
}

export function addAmend(program: Command): void {
  const command = program
    .command('amend')
    .argument('[statement]', "amendment that another founder's `murmur amend` printed")
    .description(
      "Change a run's settings, roll its model back, or replace its secret or founders. More than two thirds of the founders sign. Peers follow with their keys, data, credit and spent privacy budget.",
    )
    .option('--from-round <round>', 'roll the model back to this round', wholeNumber(0, 2 ** 31))
    .option(
      '--without <peer id>',
      'exclude this peer, founder or spare key, by its id or the end of it; repeatable',
      collect,
    )
    .option('--new-secret', 'replace the secret, so that earlier links stop working')
    .option('--spare <file>', 'complete the quorum with this spare key; repeatable', collect);
  for (const [name, { amendable }] of Object.entries<Setting>(settingTable))
    if (amendable)
      command.addOption(
        Object.assign(settingOption(name as SettingName).default(undefined), unlikeInit[name]),
      );
  command.option(
    '--set <key=value>',
    'change one of these by its key in the recipe, such as merge.k=64; repeatable',
    addAmendedKey,
  );
  const foundersOptions = command.options.map((option) => option.attributeName());
  withJson(withStore(command))
    .addOption(
      new Option('--accept', "as any peer's owner: consent to the founders' amendment").conflicts(
        foundersOptions,
      ),
    )
    .option('--yes', 'skip the confirmation prompt', false)
    .addHelpText(
      'after',
      `
Examples:
  murmur amend --learning-rate 0.001
  murmur amend --from-round 64 --without 12D3KooW… --new-secret
  murmur amend 'AbC…'  # each further founder reviews and signs

Works while this peer is running. Without changes, it applies the rules of this
version to an older run.`,
    )
    .action(amendOrAccept);
}
