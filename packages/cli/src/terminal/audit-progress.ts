import { createProgressLine, type ProgressLine } from './live-view.ts';

/** Shows how far a ledger was read. `newest` is absent where it is unknown before the end. */
export const createAuditView = (quiet: boolean): ProgressLine<[height: number, newest: number | undefined]> =>
  createProgressLine(
    (height, newest) => `read block ${height}${newest === undefined ? '' : ` of ${newest}`}`,
    quiet,
  );
