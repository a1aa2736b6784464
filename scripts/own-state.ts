/**
 * Loaded before each test file: it gets a state directory of its own. In the user's privacy ledger, text that one test
 * protects would be refused to all others, and in later runs.
 */
import './no-public-dht.ts';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const prefix = join(tmpdir(), 'murmuration-state-');
// Forked processes load this, too.
if (!process.env.XDG_STATE_HOME?.startsWith(prefix)) {
  const folder = mkdtempSync(prefix);
  process.env.XDG_STATE_HOME = folder;
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
}
