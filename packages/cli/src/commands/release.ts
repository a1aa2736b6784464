import { evaluationsIn, type Release, type RunEvaluations, release, statusOf } from '@murmuration/run';
import { processUsing } from '@murmuration/store';
import { badOption } from '@murmuration/system/command';
import type { Command } from 'commander';
import { sayWrapped } from '../terminal/wrap-line.ts';
import { sendingInWords } from '../words/amendment-in-words.ts';
import { resultsInWords, signersInWords } from '../words/evaluations-in-words.ts';
import { type StoreOptions, wholeNumber, withJson, withStore } from './options.ts';

interface ReleaseCommandOptions extends StoreOptions {
  readonly list: boolean;
  readonly withdraw: boolean;
  readonly round?: number;
  readonly reviewed?: string;
  readonly note?: string;
}

export function addRelease(program: Command): void {
  withJson(withStore(program.command('release')))
    .description(
      'Sign the model of an evaluated round as a release, together with its evaluation results. For ' +
        'founders only.',
    )
    .option('--round <n>', 'evaluated round to release (default: the latest)', wholeNumber(1, 2 ** 31))
    .option('--note <text>', 'release note')
    .option(
      '--reviewed <text>',
      'findings of your review; required if evaluation results are beyond their limits',
    )
    .option('--withdraw', 'withdraw your signature from the release', false)
    .option('--list', 'list the releases without signing; works for any peer', false)
    .addHelpText(
      'after',
      `
Examples:
  murmur release --store my-run --note "first model that rhymes"
  murmur release --store my-run --round 80 --reviewed "a harmless quotation"
  murmur export our-model --store my-run --release

Works while this peer is running, and the peer notifies the others. A release
needs as many founders as an invitation does: each runs this command on its own
data directory, with the same --round.`,
    )
    .action(runRelease);
}

async function runRelease({ store, json, list, ...options }: ReleaseCommandOptions): Promise<void> {
  if (list) {
    if (
      options.withdraw ||
      [options.round, options.reviewed, options.note].some((value) => value !== undefined)
    )
      throw badOption(
        'Cannot combine --list with --round, --note, --reviewed or --withdraw: it signs nothing.',
      );
    const found = await evaluationsIn(store);
    if (json) for (const one of found?.releases ?? []) console.log(JSON.stringify(one));
    else printList(found);
    return;
  }
  const idle = (['reviewed', 'note'] as const).find(
    (name) => options.withdraw && options[name] !== undefined,
  );
  if (idle) throw badOption(`Cannot combine --${idle} and --withdraw: a withdrawal carries no text.`);
  const said = await release({ directory: store, ...options });
  const isRunning = processUsing(store) !== undefined;
  if (json) {
    console.log(JSON.stringify({ ...said, isRunning }));
    return;
  }
  for (const line of saidInWords(said, options.withdraw)) sayWrapped(line, 2);
  const { round: newest } = await statusOf(store);
  if (options.round === undefined && !options.withdraw && newest > said.round)
    sayWrapped(
      `the run is at round ${newest}, but members have not agreed on later evaluation results yet`,
      2,
    );
  if (!said.isKept && !options.withdraw)
    sayWrapped(
      'this peer no longer has the parameters of that round: export the release from a peer that has them',
      2,
    );
  console.log(sendingInWords(isRunning));
}

function saidInWords({ round, release: found }: Release, withdraw: boolean): readonly string[] {
  const { signers = [], needed = 0, isValid = false } = found ?? {};
  const isReviewed = signers.some(({ reviewed }) => reviewed !== '');
  const reviewed = isReviewed ? ' --reviewed "…"' : '';
  if (withdraw)
    return [
      isValid
        ? `round ${round} is still a release: ${signers.length} other founders have signed it`
        : `round ${round} is no longer a release`,
    ];
  return [
    isValid
      ? `round ${round} is a release`
      : `${signers.length} of ${needed} founders have signed round ${round}: the others must each run \`murmur release --round ${round}${reviewed}\``,
    ...(found ? [`  ${resultsInWords(found)}`] : []),
  ];
}

function printList(found: RunEvaluations | undefined): void {
  if (!found) console.log('this run has no evaluation sets, and so no releases');
  else if (found.releases.length === 0) console.log('no releases yet');
  for (const one of found?.releases ?? []) {
    const { round, signers, needed, isValid } = one;
    const state = isValid ? '' : `, not released yet: ${signers.length} of ${needed} founders have signed`;
    sayWrapped(`round ${round}${state}`, 2);
    sayWrapped(`  ${resultsInWords(one)}${one.isAgreed ? '' : ' (evaluated by the founders only)'}`);
    sayWrapped(`  signed by ${signersInWords(one)}`);
  }
}
