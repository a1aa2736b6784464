import { unitOf } from '@murmuration/base';
import type { ChangeKind } from '@murmuration/protocol';
import {
  type ContributionLine,
  type LogRound,
  type PeerSummary,
  readLog,
  readVolunteers,
} from '@murmuration/run';
import { badOption, formatBytes, formatCount, formatShare, lossInWords } from '@murmuration/system/command';
import { type Command, Option } from 'commander';
import { createAuditView } from '../terminal/audit-progress.ts';
import { formatTable } from '../terminal/table.ts';
import { openingInWords, planInWords } from '../words/amendment-in-words.ts';
import { releaseInWords, resultsInWords } from '../words/evaluations-in-words.ts';
import { shortName } from '../words/peer-names.ts';
import { guaranteeInBrief } from '../words/privacy-in-words.ts';
import { printable } from '../words/text-width.ts';
import { type StoreOptions, wholeNumber, withJson, withStore } from './options.ts';

const lastShown = 20;
/** A factor that rounds to 1.000 is not shown. */
const clipShown = 0.9995;

interface LogOptions extends StoreOptions {
  readonly summary: boolean;
  readonly volunteers?: boolean;
  readonly peer?: string;
  readonly from?: number;
  readonly to?: number;
  readonly last?: number;
}

export function addLog(program: Command): void {
  withJson(withStore(program.command('log')))
    .description('Show the ledger: the contributions to each certified round, and the membership changes.')
    .option('--peer <id>', 'show only this peer: its id, or the end of its id')
    .option('--from <round>', 'first round to show', wholeNumber(1, 2 ** 31))
    .option('--to <round>', 'last round to show', wholeNumber(1, 2 ** 31))
    .option(
      '--last <count>',
      `show only this many of the latest rounds (default without other filters: ${lastShown})`,
      wholeNumber(1, 2 ** 31),
    )
    .option('--summary', 'show only the totals per peer', false)
    .addOption(
      new Option(
        '--volunteers',
        "list this host's volunteers instead: their rounds, merged work and evictions",
      ).conflicts(['from', 'to', 'last']),
    )
    .addHelpText(
      'after',
      `
Example:
  murmur log --store my-run --from 100 --to 199 --peer Zk3uVw9q

Columns:
  weight  share of the round's mean; the summary averages over the peer's rounds
  clip    factor by which a delta with a large norm was scaled down
  scores  with \`init --scores\`: share of the peer's weight left after scoring

The ledger has no timestamps, only rounds. This command verifies nothing: use
\`murmur verify\` for that.`,
    )
    .action(printLog);
}

/** How many of the last rounds are printed where nothing says which ones. */
function lastOf({ from, to, peer, summary, last }: LogOptions): number | undefined {
  const isChosen = summary || [from, to, peer].some((value) => value !== undefined);
  return last ?? (isChosen ? undefined : lastShown);
}

async function printLog(options: LogOptions): Promise<void> {
  const { store: directory, json, summary, peer, from, to } = options;
  if (options.volunteers) return printVolunteers(directory, json, peer);
  if (from !== undefined && to !== undefined && to < from)
    throw badOption(`--to must not be less than --from (${from}), got ${to}.`);
  const last = lastOf(options);
  const view = createAuditView(json);
  try {
    const { run, rounds, peers, missingUpTo } = await readLog({
      directory,
      from,
      to,
      last,
      peer,
      onProgress: view.show,
      onAmendment(amendment) {
        if (summary) return;
        view.close();
        const { round: height, runId } = amendment;
        if (json) console.log(JSON.stringify({ height, contributions: [], changes: [], amendment }));
        else
          console.log(`round ${height}  amendment, run ${runId}\n    ${printable(planInWords(amendment))}`);
      },
      onRound(round, ofRun) {
        if (summary) return;
        view.close();
        const { next: _, ...facts } = round;
        if (json) console.log(JSON.stringify(facts));
        else printRound(round, unitOf(ofRun), ofRun.trusted ? seatsInWords : changesInWords);
      },
    });
    view.close();
    if (missingUpTo)
      console.error(
        `${run.follows ? 'some ' : ''}rounds up to ${missingUpTo} are not in this data directory; an --archive peer has them`,
      );
    if (rounds === 0 && !json) console.log('no round is certified yet');
    else if (peers.length === 0 && peer !== undefined && !json)
      console.log(`no contributions from ${peer} in the selected rounds`);
    else if (json && summary) for (const one of peers) console.log(JSON.stringify(one));
    else if (!json) printSummary(peers, unitOf(run));
    if (run.pools && !json)
      console.log('\nvolunteers are not in the ledger: a host lists its own with --volunteers');
  } finally {
    view.close();
  }
}

const changesInWords: Readonly<Record<ChangeKind, string>> = {
  admit: 'was invited',
  earned: 'earned membership',
  leave: 'left',
  silent: 'was retired for inactivity, or handed its vote over',
  rekey: 'rotated its voting key',
  convict: 'was convicted of equivocation (conflicting signatures)',
  end: 'as a founder, set the last round to',
};

/** In a trusted run these change who votes, and nobody's weight. */
const seatsInWords = {
  ...changesInWords,
  earned: 'became a voter',
  silent: 'stopped voting and keeps its weight',
};

function printRound(round: LogRound, unit: string, words: typeof changesInWords): void {
  const { height, epoch, view, proposer, stateRoot, contributions, changes, opening, next } = round;
  const { evaluated = [], release } = round;
  console.log(
    `round ${height}  root ${stateRoot.slice(0, 16)}  membership epoch ${epoch} view ${view}  proposed by ${shortName(proposer)}${round.rolledBack ? '  (rolled back)' : ''}`,
  );
  if (opening) console.log(`    recovered ${openingInWords(opening)}`);
  for (const line of contributions) console.log(contributionInWords(line, unit));
  for (const one of evaluated)
    console.log(printable(`    members evaluated round ${one.round}: ${resultsInWords(one)}`));
  if (evaluated.at(-1)?.results.some(({ isBeyond }) => isBeyond))
    console.log('    results are beyond their limits: releases are blocked until founders review them');
  if (release) console.log(printable(`    release: ${releaseInWords(release)}`));
  for (const { kind, peer, rounds } of changes)
    console.log(`    ${shortName(peer)}  ${words[kind]}${rounds === undefined ? '' : ` ${rounds}`}`);
  if (changes.length > 0)
    console.log(
      `    membership epoch ${next.epoch} begins: ${next.members.length} members, ${next.voters.length} voting`,
    );
}

/** Nothing in runs whose contributions say nothing of it. */
function claimInWords({ claim }: ContributionLine): string {
  if (claim === undefined) return '';
  return claim ? `, claims ${printable(guaranteeInBrief(claim))}` : ', claims no privacy';
}

const contributionInWords = (line: ContributionLine, unit: string): string =>
  `    ${shortName(line.author)}  ${formatCount(line.tokens)} ${unit} in ${line.steps} steps from round ${line.baseHeight}, ` +
  `weight ${formatShare(line.share)}${line.clip < clipShown ? `, clip ${line.clip.toFixed(3)}` : ''}, ` +
  `${lossInWords(line.loss ?? undefined, unit)}, ${formatBytes(line.blobBytes)}${line.isMember ? '' : ', guest'}${claimInWords(line)}`;

function printSummary(peers: readonly PeerSummary[], unit: string): void {
  if (peers.length === 0) return;
  const isScored = peers.some(({ judged }) => judged);
  const rows = peers.map(
    ({ peer, rounds, first, last, tokens, tokensShare, weight, clipped, bytes, judged }) => [
      shortName(peer),
      String(rounds),
      `${first}–${last}`,
      formatCount(tokens),
      formatShare(tokensShare),
      formatShare(weight),
      String(clipped),
      formatBytes(bytes),
      ...(isScored ? [judged ? `${Math.round(100 * judged.left)} %` : 'none'] : []),
    ],
  );
  const columns = ['peer', 'rounds', 'from–to', unit, 'share', 'weight', 'clipped', 'sent'];
  const header = [...columns, ...(isScored ? ['scores'] : [])];
  console.log(`\n${formatTable(header, rows)}`);
}

/** `murmur log --volunteers`. It prints whole ids, which a founder needs to exclude another host's volunteer. */
async function printVolunteers(directory: string, json: boolean, name = ''): Promise<void> {
  const { unit, volunteers: all } = await readVolunteers(directory);
  const volunteers = all.filter(({ peer }) => peer.endsWith(name.replace(/^\W+/, '')));
  if (json) {
    for (const volunteer of volunteers) console.log(JSON.stringify(volunteer));
    return;
  }
  const work = volunteers.flatMap(({ peer, merged }) =>
    merged
      ? [[peer, `${merged.hasEarlier ? '<' : ''}${merged.first}–${merged.last}`, formatCount(merged.tokens)]]
      : [],
  );
  const evictions = volunteers.flatMap(({ peer, evicted }) =>
    evicted
      ? [[peer, `${evicted.round}–${evicted.isReadmitted ? 'lifted' : evicted.until}`, evicted.reason]]
      : [],
  );
  console.log(
    work.length > 0
      ? formatTable(['volunteer', 'from–to', unit], work)
      : `no merged work of ${name || 'a volunteer'} is recorded here; each host lists its own`,
  );
  if (evictions.length > 0) console.log(`\n${formatTable(['evicted', 'from–to', 'its deltas'], evictions)}`);
}
