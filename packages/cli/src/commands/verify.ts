import { genesisHeightOf, unitOf } from '@murmuration/base';
import type { ProvenReceipts } from '@murmuration/protocol';
import {
  checkEditionFile,
  checkProofFile,
  checkReceiptFile,
  parseRunLink,
  type Verification,
  verify,
} from '@murmuration/run';
import { CliError, counted, exitCodes, formatCount } from '@murmuration/system/command';
import type { Command } from 'commander';
import { createAuditView } from '../terminal/audit-progress.ts';
import { openingInWords, planInWords } from '../words/amendment-in-words.ts';
import { shortName } from '../words/peer-names.ts';
import { printable } from '../words/text-width.ts';
import { type StoreOptions, withJson, withStore } from './options.ts';
import { tellRendezvous } from './tell-rendezvous.ts';
import { tellEdition } from './verify-edition.ts';

interface VerifyOptions extends StoreOptions {
  readonly from?: string;
  readonly proof?: string;
  readonly parameters: boolean;
  readonly mdns: boolean;
}

export function addVerify(program: Command): void {
  withJson(withStore(program.command('verify')))
    .description(
      'Audit a ledger from the first block: check signatures and certificates, and ' +
        'recompute the parameters. With secure aggregation, also repeat the additions and check each query.',
    )
    .option(
      '--from <link>',
      'download the ledger from the peers in this link instead of reading a data directory',
    )
    .option(
      '--proof <file>',
      'check a proof from `murmur prove` or an edition from `murmur part list` instead; with --from, also check that it belongs to that run',
    )
    .option('--no-parameters', 'do not recompute the parameters from the deltas')
    .option('--no-mdns', 'with --from: disable mDNS discovery and rendezvous')
    .addHelpText(
      'after',
      `
Examples:
  murmur verify --store my-run  # works while the peer is running
  murmur verify --from murmur1…
  murmur verify --proof share.proof

Each block must follow from the previous one. If all deltas are available, as on
an --archive peer, the parameters are recomputed from the first round. Otherwise
they are recomputed from a snapshot, and earlier rounds rely on the members'
certificates. The exit code is 1 if a block or a secure sum is invalid.`,
    )
    .action(async (options: VerifyOptions) => {
      if (options.proof !== undefined) await verifyProof(options.proof, options);
      else await verifyChain(options);
    });
}

async function verifyChain(options: VerifyOptions): Promise<void> {
  const { store: directory, from, mdns, parameters, json } = options;
  if (from !== undefined) await tellRendezvous(parseRunLink(from), mdns);
  const view = createAuditView(json);
  const source = from === undefined ? { directory } : { link: parseRunLink(from) };
  const verification = await verify({ ...source, parameters, mdns, onProgress: view.show }).finally(
    view.close,
  );
  tell(verification, options);
}

/** Which blocks' parameters were computed, in words. */
function replayedInWords({
  replayed,
  height,
  checkpoint,
}: Pick<Verification, 'replayed' | 'height' | 'checkpoint'>): string {
  if (replayed.length === 0) return 'not recomputed: they rely on certificates';
  const ranges = replayed.map(
    ({ from, to, base }) =>
      `recomputed from the deltas for blocks ${from} to ${to}${base === 0 ? '' : `, from the snapshot of block ${base}`}`,
  );
  const isWhole = replayed[0]?.from === checkpoint + 1 && (replayed[0]?.to ?? 0) >= height;
  return `${ranges.join('; ')}${isWhole ? '' : '; the other blocks rely on certificates, because their deltas were pruned'}`;
}

function sumsInWords({ sums }: Verification): string {
  if (!sums) return 'not checked: verify a data directory with --store';
  if ('fault' in sums) return printable(sums.fault);
  if (sums.valid + sums.pending.length === 0)
    return 'none to check: this run sums only gradients, which are not stored';
  const valid = `${sums.valid} valid: signatures, additions and queries`;
  return sums.pending.length > 0 ? `${valid}; not summed yet: ${sums.pending.join(', ')}` : valid;
}

function amendmentLines({ amendments = [] }: Verification, parameters: boolean): readonly string[] {
  return amendments.flatMap(({ before, signers, matchesLedger, ...plan }) => {
    const hasBlocks = before.height > before.checkpoint;
    return [
      `earlier run ${before.runId}: ${hasBlocks ? `blocks ${before.checkpoint + 1} to ${before.height} are valid` : 'no blocks available'}`,
      ...(hasBlocks && parameters ? [`parameters  ${replayedInWords(before)}`] : []),
      `amended     round ${plan.round}: ${planInWords(plan)}`,
      `            signed by ${signers.map(shortName).join(', ')}; ${matchesLedger ? 'parameters and credit match the ledger' : 'blocks are missing, so it relies on these signatures'}`,
    ];
  });
}

function tell(verification: Verification, { json, parameters }: VerifyOptions): void {
  const { run, runId, fault, ...facts } = verification;
  const { checkpoint, provenEpochs, height, stateRoot, epoch, members, tokens, uncovered, openings, sums } =
    facts;
  const follows = !fault && !(sums && 'fault' in sums);
  if (!follows) process.exitCode = exitCodes.failure;
  if (json) {
    console.log(JSON.stringify({ run: runId, follows, ...facts, fault: fault ?? null }));
    return;
  }
  for (const line of amendmentLines(verification, parameters)) console.log(printable(line));
  console.log(`run         ${printable(run.name)}, ${runId}`);
  if (provenEpochs !== undefined)
    console.log(
      `begins      after block ${checkpoint}: of earlier blocks, only the ${provenEpochs} that end a membership epoch are verified`,
    );
  else if (checkpoint > genesisHeightOf(run))
    console.log(
      `begins      after block ${checkpoint}, the trusted block of a link: earlier blocks are not verified`,
    );
  if (height > checkpoint)
    console.log(
      `members     ${members.length} in membership epoch ${epoch}\ncertified   ${formatCount(tokens)} ${unitOf(run)}`,
    );
  for (const opening of openings) console.log(`recovered   ${openingInWords(opening)}`);
  if (parameters && height > checkpoint) console.log(`parameters  ${replayedInWords(verification)}`);
  if (run.sites) console.log(`sums        ${sumsInWords(verification)}`);
  if (uncovered > 0 && !fault)
    console.log(`(${uncovered} later blocks have no certificate yet and are not counted)`);
  console.log(
    fault
      ? `block ${fault.height} is invalid: ${fault.reason}`
      : `all ${height - checkpoint} blocks${run.follows ? ` after round ${checkpoint}` : ''} are valid; state root ${stateRoot}`,
  );
}

function tellReceipts(
  { run, runId, peer, tokens, receipts }: ProvenReceipts,
  runLine: string,
  json: boolean,
): void {
  const lines = [
    runLine,
    `peer        ${peer}, a volunteer`,
    `merged      ${tokens} ${unitOf(run)}`,
    ...receipts.map(
      ({ host, deltas, tokens, round }) =>
        `host        ${shortName(host)}: ${tokens} ${unitOf(run)} in ${counted(deltas, 'delta')}, up to round ${round}`,
    ),
    'The signatures are valid, and each host was a member. The amounts are the',
    "hosts' word: the ledger does not record volunteers' work.",
  ];
  console.log(
    json ? JSON.stringify({ run: runId, peer, standing: 'volunteer', tokens, receipts }) : lines.join('\n'),
  );
}

async function verifyProof(file: string, { json, from }: VerifyOptions): Promise<void> {
  const edition = checkEditionFile(file);
  const link = from === undefined ? undefined : parseRunLink(from);
  const expected = link?.amended ?? link?.runId;
  if (edition) return tellEdition(file, edition, expected, json);
  const proven = checkReceiptFile(file) ?? (await checkProofFile(file));
  const { run, runId, peer, tokens } = proven;
  // Anybody can write settings that claim to continue a run, so only the link's own ids count.
  if (link && ![link.runId, expected].includes(runId))
    throw new CliError(
      `${file} is a proof for run ${runId}, but the link in --from is for run ${expected}.${run.follows ? ' After an amendment, use a current link and a new proof.' : ''}`,
      {
        code: 'other-run',
        expected,
        got: runId,
      },
    );
  const runLine = `run         ${printable(run.name)}, ${runId}${expected ? '' : ' (compare this with the id in your link)'}`;
  if ('receipts' in proven) return tellReceipts(proven, runLine, json);
  const { standing, tokensOfAll, height, epoch, stateRoot } = proven;
  const share = tokensOfAll === 0 ? 0 : tokens / tokensOfAll;
  if (json) {
    console.log(
      JSON.stringify({ run: runId, peer, standing, tokens, tokensOfAll, share, height, epoch, stateRoot }),
    );
    return;
  }
  console.log(`${runLine}
peer        ${peer}, a ${standing}
share       ${tokens} of ${tokensOfAll} certified ${unitOf(run)} (${(100 * share).toFixed(2)} %)
up to       block ${height}, membership epoch ${epoch}, state root ${stateRoot}`);
}
