/**
 * What ever left the peer. What bears data has a line of its own, under its hash; all else is summed by kind and hour.
 * The oldest lines beyond `sentLinesKept` go into the sums of their hours, and old hours into those of their days, so
 * that the book stays small whatever the pace of the run is.
 */
import type { PeerId } from '@murmuration/base';
import type { Database } from './database.ts';
import {
  readersKnownMax,
  readersNamedMax,
  sentFoldedAtOnce,
  sentHoursKeptMs,
  sentLinesKept,
  spentKnownMax,
} from './defaults.ts';
import { factOf } from './facts.ts';

/** Something that is about to leave. */
export interface Sending {
  readonly kind: string;
  /** Its hash, if it is to have a line of its own. */
  readonly name?: string | undefined;
  readonly bytes: number;
  /** Of the whole, where only a part leaves. */
  readonly size?: number | undefined;
  /** Absent: everybody in the run; `null`: nobody, since it is only noted. */
  readonly to?: PeerId | null | undefined;
  readonly round?: number | undefined;
}

/** One line: a thing with its hash, or the sum of all of a kind in an hour or a day. */
export interface SentLine {
  readonly kind: string;
  readonly name: string | undefined;
  readonly firstMs: number;
  readonly lastMs: number;
  /** Messages. */
  readonly times: number;
  readonly bytes: number;
  readonly size: number | undefined;
  readonly to: 'all' | readonly PeerId[];
  readonly round: number | undefined;
  /** Of the privacy budget, ε up to this thing. */
  readonly spent: number | undefined;
}

/** All of one kind that ever left: `to` is how many peers got some of it. */
export interface SentSum extends Pick<SentLine, 'kind' | 'times' | 'bytes'> {
  readonly to: 'all' | number;
}

export interface SentBook {
  /** Records the privacy budget spent with an item that is not sent yet, for its egress log entries. */
  noteSpent(name: string, spent: number | undefined): void;
  /**
   * Adds to the egress log; survives a process crash once it returns, but a power failure may lose the latest entries.
   */
  noteSent(sending: Sending): void;
  /** The egress log entries from this time on, oldest first. */
  sent(sinceMs?: number): SentLine[];
  /** The egress log's totals by message kind. */
  sentSums(): SentSum[];
  /** Looks up whether an item was sent, and its round. */
  sentThing(kind: string, name: string): Pick<SentLine, 'round'> | undefined;
  /**
   * When egress logging began: `always` if since the directory's creation, `never` if only releases without it have
   * run.
   */
  sentNotedSince(): number | 'always' | 'never';
}

/** A row of `sent`. `hours`: what it sums up, 0 for a thing of its own. */
interface StoredLine {
  readonly kind: string;
  readonly name: string;
  readonly hours: number;
  readonly first_ms: number;
  readonly last_ms: number;
  readonly times: number;
  readonly bytes: number;
  readonly size: number | null;
  readonly readers: string;
  readonly round: number | null;
  readonly spent: number | null;
}

const put = `
  INSERT INTO sent (kind, name, hours, first_ms, last_ms, times, bytes, size, readers, round, spent)
  VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)
  ON CONFLICT DO UPDATE SET first_ms = min(first_ms, excluded.first_ms), last_ms = max(last_ms, excluded.last_ms),
    times = times + excluded.times, bytes = bytes + excluded.bytes, size = coalesce(size, excluded.size),
    readers = excluded.readers, round = coalesce(round, excluded.round), spent = coalesce(spent, excluded.spent)`;

const everybody = 'all';

/** Two lists of readers as one: of too many peers it is as if everybody had it. */
function joined(before: string, more: string): string {
  if (before === everybody || more === everybody) return everybody;
  const all = new Set([...before.split(' '), ...more.split(' ')].filter((id) => id !== ''));
  return all.size > readersNamedMax ? everybody : [...all].join(' ');
}

/** `2026-03-09T14` of an hour, `2026-03-09` of a day, in UTC. */
const spanOf = (ms: number, hours: number): string =>
  new Date(ms).toISOString().slice(0, hours === 1 ? 13 : 10);

const hasBook = (database: Database): boolean =>
  database.row("SELECT name FROM sqlite_master WHERE name = 'sent'") !== undefined;

export interface SentBookInit {
  /** Wall clock, ms. */
  now(): number;
  readonly linesKept?: number;
}

export function createSentBook(
  database: Database,
  { now, linesKept = sentLinesKept }: SentBookInit,
): SentBook {
  const spentWith = new Map<string, number>();
  const ids = new Map<string, number>();
  let lines: number | undefined;

  const idOf = (peer: PeerId): string => {
    const find = (): number | undefined =>
      database.row('SELECT id FROM readers WHERE peer = ?', peer)?.id as number | undefined;
    const hasRoom = (): boolean =>
      (database.row('SELECT count(*) AS known FROM readers')?.known as number) < readersKnownMax;
    let id = ids.get(peer) ?? find();
    if (id === undefined && hasRoom()) {
      database.runRelaxed('INSERT INTO readers (peer) VALUES (?)', peer);
      id = find();
    }
    if (id === undefined) return everybody;
    ids.set(peer, id);
    return String(id);
  };

  const linesOf = (sql: string, ...values: (string | number)[]): StoredLine[] =>
    database.rows(sql, ...values) as unknown as StoredLine[];

  const peers = (): ReadonlyMap<string, PeerId> =>
    new Map(
      database.rows('SELECT id, peer FROM readers').map(({ id, peer }) => [String(id), peer as PeerId]),
    );

  const readersOf = (kind: string, name: string): string | undefined =>
    database.row('SELECT readers FROM sent WHERE kind = ? AND name = ?', kind, name)?.readers as
      | string
      | undefined;

  /** Puts lines into the sums of their hours, or hours into those of their days. */
  const fold = (rows: readonly StoredLine[], hours: number): void => {
    for (const { kind, name, first_ms, last_ms, times, bytes, readers } of rows) {
      const span = spanOf(first_ms, hours);
      const all = joined(readersOf(kind, span) ?? '', readers);
      database.run(put, kind, span, hours, first_ms, last_ms, times, bytes, null, all, null, null);
      database.run('DELETE FROM sent WHERE kind = ? AND name = ?', kind, name);
    }
  };
  const foldOldest = (): void =>
    database.atomically(() => {
      const oldest = `SELECT * FROM sent WHERE hours = 0 ORDER BY last_ms LIMIT ${sentFoldedAtOnce}`;
      fold(linesOf(oldest), 1);
      fold(linesOf('SELECT * FROM sent WHERE hours = 1 AND last_ms < ?', now() - sentHoursKeptMs), 24);
    });

  return {
    noteSpent(name, spent) {
      if (spent === undefined) return;
      spentWith.set(name, spent);
      const [oldest] = spentWith.keys();
      if (spentWith.size > spentKnownMax && oldest !== undefined) spentWith.delete(oldest);
    },
    noteSent({ kind, name, bytes, size, to, round }) {
      const ms = Math.round(now());
      const key = name ?? spanOf(ms, 1);
      const before = readersOf(kind, key);
      const readers = joined(before ?? '', to === undefined ? everybody : to === null ? '' : idOf(to));
      const hours = name === undefined ? 1 : 0;
      const spent = name === undefined ? undefined : spentWith.get(name);
      database.runRelaxed(
        put,
        ...[kind, key, hours, ms, ms, 1, bytes, size ?? null, readers, round ?? null, spent ?? null],
      );
      if (before !== undefined || name === undefined) return;
      lines ??= database.row('SELECT count(*) AS lines FROM sent WHERE hours = 0')?.lines as number;
      lines += 1;
      if (lines <= linesKept + sentFoldedAtOnce) return;
      foldOldest();
      lines = undefined;
    },
    sent(sinceMs = 0) {
      if (!hasBook(database)) return [];
      const known = peers();
      return linesOf('SELECT * FROM sent WHERE last_ms >= ? ORDER BY first_ms, kind', sinceMs).map((line) =>
        lineOf(line, known),
      );
    },
    sentSums() {
      if (!hasBook(database)) return [];
      const sql = `SELECT kind, sum(times) AS times, sum(bytes) AS bytes,
        group_concat(DISTINCT readers) AS readers FROM sent GROUP BY kind`;
      return database.rows(sql).map(({ kind, times, bytes, readers }) => {
        const all = new Set((readers as string).split(/[ ,]/).filter((id) => id !== ''));
        return {
          kind: kind as string,
          times: times as number,
          bytes: bytes as number,
          to: all.has(everybody) ? everybody : all.size,
        };
      });
    },
    sentThing(kind, name) {
      if (!hasBook(database)) return undefined;
      const line = database.row('SELECT round FROM sent WHERE kind = ? AND name = ?', kind, name);
      return line && { round: (line.round ?? undefined) as number | undefined };
    },
    sentNotedSince: () =>
      hasBook(database) ? ((factOf(database, 'sentSince') as number | undefined) ?? 'always') : 'never',
  };
}

const lineOf = (line: StoredLine, peers: ReadonlyMap<string, PeerId>): SentLine => ({
  kind: line.kind,
  name: line.hours === 0 ? line.name : undefined,
  firstMs: line.first_ms,
  lastMs: line.last_ms,
  times: line.times,
  bytes: line.bytes,
  size: line.size ?? undefined,
  to: line.readers === everybody ? 'all' : line.readers.split(' ').flatMap((id) => peers.get(id) ?? []),
  round: line.round ?? undefined,
  spent: line.spent ?? undefined,
});
