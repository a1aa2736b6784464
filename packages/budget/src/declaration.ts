/**
 * What the owner declares at one start. It waits in the peer's own folder until the budget is opened, so it applies once,
 * however often the engine restarts.
 */
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { removeTree, writeWholeFile } from '@murmuration/system';

export interface Declaration {
  /** The data are of other people than earlier data of this peer or these paths. Records that match still count. */
  readonly newCohort?: boolean | undefined;
  /** At least this ε was spent of the data, whatever the ledger has. */
  readonly spent?: number | undefined;
}

const pathIn = (own: string): string => join(own, 'declaration');

/** Replaces an earlier declaration that no budget was opened with. */
export function declare(own: string, declaration: Declaration): void {
  const path = pathIn(own);
  if (!declaration.newCohort && declaration.spent === undefined) {
    removeTree(path);
    return;
  }
  mkdirSync(own, { recursive: true, mode: 0o700 });
  writeWholeFile(path, JSON.stringify(declaration), { temporary: `${path}.new`, mode: 0o600 });
}

export const declarationIn = (own: string): Declaration =>
  existsSync(pathIn(own)) ? (JSON.parse(readFileSync(pathIn(own), 'utf8')) as Declaration) : {};
