import type { Command } from 'commander';
import { CliError } from '../errors.ts';
import { sayWrapped } from '../terminal/wrap-line.ts';
import { momentFromWords } from '../words/moment-from-words.ts';
import { withJson, withStore } from './options.ts';

/** Things of which the newest are printed where nothing says which ones. */
const lastShown = 10;

interface SentCommandOptions {
  readonly store: string;
  readonly json: boolean;
  readonly since?: number;
  readonly to?: string;
  readonly fields: boolean;
}

async function printFields(json: boolean): Promise<void> {
  if (json) {
    const { leavingElsewhere, leavingKinds } = await import('@murmuration/peer');
    for (const [kind, facts] of Object.entries({ ...leavingKinds, ...leavingElsewhere }))
      console.log(JSON.stringify({ kind, ...facts }));
    return;
  }
  const { fieldsInWords } = await import('../terminal/sent-view.ts');
  sayWrapped(fieldsInWords(), 4, 4);
}

async function printThing(directory: string, hash: string, json: boolean): Promise<void> {
  const { openSent } = await import('@murmuration/run');
  const { thingInWords } = await import('../terminal/sent-view.ts');
  const thing = await openSent(directory, hash);
  if (json) console.log(JSON.stringify(thing));
  else sayWrapped(thingInWords(thing), 4);
}

async function printSent(options: SentCommandOptions): Promise<void> {
  const { store: directory, json, since: sinceMs, to } = options;
  const { readSent } = await import('@murmuration/run');
  const { lines, ...report } = readSent({ directory, sinceMs, to });
  if (json) {
    console.log(JSON.stringify({ kind: 'book', ...report }));
    for (const line of lines) console.log(JSON.stringify(line));
    return;
  }
  const { notedInWords, sentByKind, sentThings } = await import('../terminal/sent-view.ts');
  sayWrapped(notedInWords(report, { sinceMs, to }), 0);
  if (lines.length === 0) {
    if (report.notedSince !== 'never') console.log('no entries');
    return;
  }
  console.log(`\n${sentByKind(lines)}`);
  if (lines.some(({ kind }) => kind === 'masked'))
    console.log('deltas are computed only from the sums over all sites');
  if (to !== undefined) console.log('summed entries include what other peers received in the same hours');
  const things = lines.filter(({ name }) => name !== undefined);
  const shown = sinceMs === undefined && to === undefined ? things.slice(-lastShown) : things;
  if (shown.length === 0) return;
  console.log(`\n${sentThings(shown)}`);
  if (shown.length < things.length)
    console.log(`showing the latest ${shown.length} of ${things.length}; --since 1d shows the last day`);
}

export function addSent(program: Command): void {
  withJson(withStore(program.command('sent')))
    .argument('[hash]', 'show one entry in detail: its hash, or a unique prefix')
    .description('Show the egress log: what this peer has sent, when, how many bytes, and to how many peers.')
    .option('--since <time>', 'show only entries since this time: 2h, 7d or 2026-03-09', (text) =>
      momentFromWords(text),
    )
    .option('--to <peer>', 'show only what this peer received: its id, or the end of its id')
    .option('--fields', 'list every field that a peer can send, and how --privacy protects it', false)
    .addHelpText(
      'after',
      `
Examples:
  murmur sent --store my-run --since 2h
  murmur sent --store my-run bafkreihdwdcefgh

Messages derived from your data have one entry each. Votes and similar messages
are summed. An entry is written before its message is sent. ε is the privacy
budget spent up to that entry.`,
    )
    .action(async (hash: string | undefined, options: SentCommandOptions) => {
      if (hash !== undefined && (options.since !== undefined || options.to !== undefined || options.fields))
        throw new CliError(
          `Cannot combine the hash ${hash} with --since, --to or --fields. Pass the hash alone.`,
          {
            code: 'bad-option',
          },
        );
      if (options.fields) return printFields(options.json);
      return hash === undefined ? printSent(options) : printThing(options.store, hash, options.json);
    });
}
