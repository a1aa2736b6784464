/** What has left a peer, for people. */

import { type Leaving, leavingElsewhere, leavingKinds, safeties } from '@murmuration/peer';
import { type OpenedDelta, type OpenedThing, openSent, readSent, type SentReport } from '@murmuration/run';
import { formatBytes, formatCount, formatMoment, formatShare } from '@murmuration/system/command';
import type { StoreOptions } from '../commands/options.ts';
import { peersInWords, shortName } from '../words/peer-names.ts';
import { printable } from '../words/text-width.ts';
import { formatTable } from './table.ts';
import { sayWrapped } from './wrap-line.ts';

type SentLine = SentReport['lines'][number];

/** All hashes begin alike; so much of one tells it from others. */
const hashShown = 16;

const kinds: Readonly<Record<string, Pick<Leaving, 'what'>>> = {
  ...leavingKinds,
  policy: { what: 'changes to policy.toml: logged, not sent' },
};

const readersOf = (lines: readonly SentLine[]): string =>
  lines.some(({ to }) => to === 'all')
    ? 'all'
    : String(new Set(lines.flatMap(({ to }) => (to === 'all' ? [] : to))).size);

const sum = (lines: readonly SentLine[], of: 'times' | 'bytes'): number =>
  lines.reduce((all, line) => all + line[of], 0);

/** Since when all that leaves is noted, and what that means for what left before. */
function notedInWords(
  { notedSince }: Pick<SentReport, 'notedSince'>,
  { sinceMs, to }: { readonly sinceMs?: number | undefined; readonly to?: string | undefined } = {},
): string {
  if (notedSince === 'never')
    return 'The egress log is empty: this peer has only run with an earlier version of murmur. Logging begins at the next start.';
  const readers = to === undefined ? '' : ` to all peers or to a peer whose ID ends in ${printable(to)}`;
  const fromMs = Math.max(sinceMs ?? 0, notedSince === 'always' ? 0 : notedSince);
  const which =
    fromMs > 0
      ? `Sent by this peer${readers} since ${formatMoment(fromMs)}`
      : `Everything ever sent by this peer${readers}`;
  const unknown = 'Before that, an earlier version of murmur kept no egress log.';
  return notedSince === 'always' || notedSince < fromMs ? `${which}:` : `${which}. ${unknown}`;
}

/** How much of each kind, in the order of the list of all that leaves. */
function sentByKind(lines: readonly SentLine[]): string {
  const names = [...new Set([...Object.keys(kinds), ...lines.map(({ kind }) => kind)])];
  const rows = names.flatMap((name) => {
    const ofKind = lines.filter(({ kind }) => kind === name);
    if (ofKind.length === 0) return [];
    const [times, bytes] = [formatCount(sum(ofKind, 'times')), formatBytes(sum(ofKind, 'bytes'))];
    return [[name, times, bytes, readersOf(ofKind), kinds[name]?.what ?? '']];
  });
  return formatTable(['kind', 'count', 'bytes', 'to', 'contents'], rows, [
    'left',
    'right',
    'right',
    'right',
    'left',
  ]);
}

/** Things with data in them, one a line. */
function sentThings(lines: readonly SentLine[]): string {
  const hasBudget = lines.some(({ spent }) => spent !== undefined);
  const rows = lines.map(({ firstMs, kind, bytes, size, to, round = '', spent, name = '' }) => [
    formatMoment(firstMs).slice(0, 'YYYY-MM-DD HH:MM'.length),
    kind,
    formatBytes(size ?? bytes),
    to === 'all' ? to : String(to.length),
    String(round),
    // A file's name is followed by the time of writing, which makes it unique.
    name.replace(/ \d+$/, '').slice(0, hashShown),
    ...(hasBudget ? [spent?.toPrecision(3) ?? ''] : []),
  ]);
  const header = ['time', 'kind', 'size', 'to', 'round', 'hash or file', ...(hasBudget ? ['ε spent'] : [])];
  return formatTable(header, rows, ['left', 'left', 'right', 'right', 'right', 'left', 'right']);
}

const wayInWords = ({ kind, firstMs, to, spent }: SentLine): string => {
  const readers = to === 'all' ? 'all peers in the run' : peersInWords(to.length);
  const budget = spent === undefined ? '' : `; ε ${spent.toPrecision(3)} was spent by then`;
  return `${kind === 'contribution' ? 'announced' : 'sent'} to ${readers} starting ${formatMoment(firstMs)}${budget}`;
};

function announcedInWords({ announced, round, unit }: OpenedDelta): string[] {
  if (!announced) return ['not in any certified round that this peer stores'];
  const { baseHeight, tokens, steps, loss, norm, claim } = announced;
  const work = `${formatCount(tokens)} ${unit} in ${steps} steps, norm ${norm.toPrecision(3)}`;
  const promise = claim
    ? `; claims ε ${claim.epsilon}, δ ${claim.delta} for each ${claim.unit}`
    : claim === null
      ? '; claims no privacy guarantee'
      : '';
  return [
    `trained from round ${baseHeight}, included in round ${round}`,
    `reported by its author: ${work}, ${loss === 0 ? 'no loss' : `loss ${loss.toPrecision(4)}`}${promise}`,
  ];
}

const messages: Readonly<Record<NonNullable<OpenedDelta['message']>, string>> = {
  sums: "noisy counts, sums and second moments of the encoder's features",
  withdrawal: "the author's earlier sums, to be subtracted",
  report: 'noisy validation scores of the head at several temperatures',
  step: 'how much fine-tuning has improved the validation score',
};

function messageInWords({ message, classCounts = {} }: OpenedDelta): string[] {
  const rows = Object.entries(classCounts).flatMap(([name, count]) =>
    count ? [[printable(name), String(count)]] : [],
  );
  return [
    ...(message ? [messages[message]] : []),
    ...(rows.length > 0 ? ['', formatTable(['class', 'noisy count'], rows), ''] : []),
  ];
}

function deltaInWords(delta: OpenedDelta): string[] {
  const { author, values, parameters, bits, bytes, moments, statistics, tensors } = delta;
  const share = formatShare(values / parameters);
  const rows = tensors.map(({ name, shape, length, values: said, largest }) => [
    name,
    shape.join(' × '),
    String(said),
    formatShare(said / length),
    largest.toPrecision(2),
  ]);
  const title = `a delta by ${shortName(author)}, ${formatBytes(bytes)}`;
  if (values === 0) return [title, ...messageInWords(delta), ...announcedInWords(delta)];
  return [
    title,
    ...messageInWords(delta),
    `${values} of ${parameters} parameters (${share}), ${bits} ${bits === 1 ? 'bit' : 'bits'} for each value`,
    moments === 0 ? 'no second moments' : `${moments} second moments: gradient magnitudes by row and column`,
    ...(statistics ? [`${statistics} running means and variances of batch normalization`] : []),
    ...announcedInWords(delta),
    '',
    formatTable(['tensor', 'shape', 'values', 'share', 'largest'], rows, ['left', 'left']),
  ];
}

/** What one thing is, and how it left. */
function thingInWords({ name, lines, delta }: OpenedThing): string {
  const kind = lines.find((line) => line.kind !== 'contribution')?.kind ?? 'delta';
  const rest = delta
    ? deltaInWords(delta)
    : [kind === 'delta' ? 'a delta that this peer no longer stores' : (kinds[kind]?.what ?? kind)];
  return [name, ...lines.map(wayInWords), ...rest].join('\n');
}

/** Every field that can leave, by what makes it safe. */
function fieldsInWords(): string {
  const all: Readonly<Record<string, Leaving>> = { ...leavingKinds, ...leavingElsewhere };
  return Object.entries(all)
    .flatMap(([name, { what, fields, notes = {} }]) => [
      `${name}: ${what}`,
      ...Object.entries(fields).map(([safety, names]) => `  ${safety}: ${names}`),
      ...Object.entries(notes).map(([field, note]) => `  ${field}: ${note}`),
      '',
    ])
    .concat(Object.entries(safeties).map(([safety, meaning]) => `${safety}: ${meaning}`))
    .join('\n');
}

/** Things of which the newest are printed where nothing says which ones. */
const lastShown = 10;

export interface SentCommandOptions extends StoreOptions {
  readonly since?: number;
  readonly to?: string;
  readonly fields: boolean;
}

export function printFields(json: boolean): void {
  if (json) {
    for (const [kind, facts] of Object.entries({ ...leavingKinds, ...leavingElsewhere }))
      console.log(JSON.stringify({ kind, ...facts }));
    return;
  }
  sayWrapped(fieldsInWords(), 4, 4);
}

export async function printThing(directory: string, hash: string, json: boolean): Promise<void> {
  const thing = await openSent(directory, hash);
  if (json) console.log(JSON.stringify(thing));
  else sayWrapped(thingInWords(thing), 4);
}

export function printSent(options: SentCommandOptions): void {
  const { store: directory, json, since: sinceMs, to } = options;
  const { lines, ...report } = readSent({ directory, sinceMs, to });
  if (json) {
    console.log(JSON.stringify({ kind: 'book', ...report }));
    for (const line of lines) console.log(JSON.stringify(line));
    return;
  }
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
