/** Recognizes protected data by their path, their bytes, or their decoded contents in any format. */
import type { DataSettings } from '@murmuration/base';
import type { ProtectedPath } from '@murmuration/budget';
import { ProtectedContents, withPending } from '@murmuration/budget';
import { type Sketch, sketchData } from '@murmuration/datasets';
import { readErrorOf, throwIfHeld, whenFree } from '@murmuration/system';

/** Compares with what is at some protected paths today. */
async function* originalsOnDisk(
  sketch: Sketch,
  paths: readonly ProtectedPath[],
): AsyncGenerator<ProtectedPath> {
  for (const original of paths) {
    const copy = sketch.fileSharing((await sketchData([original.path])).stored);
    if (copy !== undefined) yield { ...original, copy };
  }
}

async function originalOf(sketch: Sketch, contents: ProtectedContents): Promise<ProtectedPath | undefined> {
  const [found] = contents.originals((known) => sketch.fileSharing(known));
  if (found) return found;
  const paths = sketch.hasGuessedEncoding ? contents.paths : contents.unsketched;
  for await (const original of originalsOnDisk(sketch, paths)) return original;
  return undefined;
}

/** Reads no data unless a ledger protects some. Throws `BudgetError` `disk`. */
export async function findProtected(
  ledgers: Iterable<string>,
  data: readonly string[],
  settings?: DataSettings,
): Promise<ProtectedPath | undefined> {
  let sketch: Sketch | undefined;
  for (const ledger of [...ledgers].flatMap(withPending)) {
    const contents = new ProtectedContents(ledger);
    if (contents.paths.length === 0 || data.length === 0) continue;
    const same = contents.findByBytes(data);
    if (same) return same;
    sketch ??= await sketchData(data, settings);
    const original = await originalOf(sketch, contents);
    if (original) return original;
  }
  return undefined;
}

/** A file that is skipped here could be released before the engine reads it, and so miss the budget of its original. */
const awaitRelease = async (file: string): Promise<void> =>
  await whenFree(async () => throwIfHeld(await readErrorOf(file), file));

/** Records the contents of protected data. A copy of others draws on their budget. Throws `BudgetError` `disk`. */
export async function noteContents(
  ledger: string,
  data: readonly string[],
  settings?: DataSettings,
  keptIn: string = ledger,
): Promise<Sketch['stored']> {
  const sketch = await sketchData(data, settings, awaitRelease);
  const contents = new ProtectedContents(ledger);
  new ProtectedContents(keptIn).keep(data, sketch.stored);
  // A budget compares marks by itself.
  const originals = withPending(ledger).flatMap((each) => [
    ...new ProtectedContents(each).originals((known) =>
      known instanceof BigUint64Array ? undefined : sketch.fileSharing(known),
    ),
  ]);
  for (const { path } of originals) contents.shareBudget(path, data);
  // The stored hashes may be those of another guess.
  if (sketch.hasGuessedEncoding)
    for (const known of withPending(ledger).map((each) => new ProtectedContents(each))) {
      for (const path of known.pathsWithSameBytes(data)) contents.shareBudget(path, data);
      for await (const { path } of originalsOnDisk(sketch, known.paths)) contents.shareBudget(path, data);
    }
  return sketch.stored;
}
