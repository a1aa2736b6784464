/** A keeper shows that it is alive by the time of an empty file, which it can set on a full disk. */
import { existsSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Catalog } from '@murmuration/peer';
import { processUsing } from '@murmuration/store';
import { type EditionReport, editionIn } from './edition-report.ts';

interface KeeperStatus {
  /** The process that uses the directory. */
  readonly pid: number | null;
  /** The keeper's last heartbeat, ms since 1970. */
  readonly timeMs: number;
  readonly edition: Omit<EditionReport, 'link'>;
}

const heartbeatOf = ({ store }: Catalog): string => join(store.directory, 'heartbeat');

export function noteAlive(catalog: Catalog): void {
  const path = heartbeatOf(catalog);
  if (existsSync(path)) utimesSync(path, new Date(), new Date());
  else writeFileSync(path, '');
}

/** Nothing where no keeper has run. */
export function keeperStatusIn(directory: string): KeeperStatus | undefined {
  using catalog = Catalog.open(directory);
  const heartbeat = catalog && statSync(heartbeatOf(catalog), { throwIfNoEntry: false });
  if (!heartbeat) return undefined;
  const pid = processUsing(directory) ?? null;
  const edition = editionIn(directory, pid !== null);
  return edition && { pid, timeMs: Math.round(heartbeat.mtimeMs), edition };
}
