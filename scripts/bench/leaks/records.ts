/** Many short texts of one kind: half of them a peer has, half nobody. */
import { hash } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createRandom } from '@murmuration/base';
import { createDraw, heldOutShare } from '@murmuration/datasets';
import { lettersOf } from '../../../packages/documents/src/units/text-marker.ts';

export interface DividedRecords {
  /** What the peers have, each its own. */
  readonly members: readonly (readonly string[])[];
  /** As many as one peer has, which none has. */
  readonly others: readonly string[];
  /** What the run's split never trains on, whoever has it. */
  readonly heldOut: readonly string[];
}

export function shuffled<T>(items: readonly T[], seed: string): T[] {
  const random = createRandom(seed);
  return items
    .map((item) => ({ item, at: random.unit() }))
    .toSorted((a, b) => a.at - b.at)
    .map(({ item }) => item);
}

/** Texts of so many bytes. */
export const ofLength = (
  texts: readonly string[],
  { least, most }: { readonly least: number; readonly most: number },
): string[] =>
  texts.filter((text) => {
    const bytes = Buffer.byteLength(text);
    return bytes >= least && bytes <= most;
  });

/** What the run's split makes of a text, whether its peer counts units or not; `either` where that decides. */
function sidesOf(runId: string): (text: string) => 'trained' | 'held out' | 'either' {
  const draw = createDraw(runId);
  const isHeldOut = (bytes: Uint8Array): boolean => draw(bytes, 0, bytes.length) < heldOutShare;
  return (text) => {
    const unit = hash('sha256', lettersOf(text), 'buffer').subarray(0, 8);
    const [asText, asUnit] = [isHeldOut(Buffer.from(text)), isHeldOut(unit)];
    if (asText !== asUnit) return 'either';
    return asText ? 'held out' : 'trained';
  };
}

/** Draws `count` records for each of so many peers, and as many for none. The split is that of the run. */
export function divide(
  records: readonly string[],
  { runId, seed, peers, count }: { runId: string; seed: string; peers: number; count: number },
): DividedRecords {
  const drawn = shuffled(records, seed);
  const sides = sidesOf(runId);
  const trained = drawn.filter((record) => sides(record) === 'trained');
  if (trained.length < (peers + 1) * count)
    throw new Error(`expected ${(peers + 1) * count} records, got ${trained.length}`);
  const part = (index: number): string[] => trained.slice(index * count, (index + 1) * count);
  return {
    members: Array.from({ length: peers }, (_, peer) => part(peer)),
    others: part(peers),
    heldOut: drawn.filter((record) => sides(record) === 'held out'),
  };
}

/** A folder with a file of JSON lines, each a text of its own. */
export function writeRecords(folder: string, records: readonly string[]): string {
  mkdirSync(folder, { recursive: true });
  const lines = records.map((text) => `${JSON.stringify({ text })}\n`);
  writeFileSync(join(folder, 'records.jsonl'), lines.join(''));
  return folder;
}
