/**
 * A peer passes a large delta to its engine as the path of a file, where a call takes its bytes. A message would cost
 * two copies in each process, and cannot exceed 2 GiB.
 */
import { closeSync } from 'node:fs';
import { type Cid, EngineError } from '@murmuration/base';
import { diskError, openWhenFree, readInto } from '@murmuration/system';

/** A file whose hash the peer has checked. */
export interface DeltaFile {
  readonly kind: 'delta-file';
  readonly blob: Cid;
  readonly path: string;
  readonly length: number;
}

/** A delta that the engine has cached since its validation is not read a second time. */
const alive = new Map<Cid, WeakRef<ArrayBuffer>>();

function readDelta({ blob, path, length }: DeltaFile): Uint8Array {
  const known = alive.get(blob)?.deref();
  if (known) return new Uint8Array(known);
  const missing = (): EngineError =>
    new EngineError(`Cannot read delta ${blob}: ${path} was removed.`, { code: 'missing-blob', blob });
  let file: number | undefined;
  try {
    file = openWhenFree(path, 'r');
    const bytes = new Uint8Array(length);
    if (readInto(file, bytes, 0) < length) throw missing();
    for (const [other, buffer] of alive) if (!buffer.deref()) alive.delete(other);
    alive.set(blob, new WeakRef(bytes.buffer));
    return bytes;
  } catch (error) {
    if (error instanceof EngineError) throw error;
    throw (error as NodeJS.ErrnoException).code === 'ENOENT' ? missing() : diskError(error, 'read', path);
  } finally {
    if (file !== undefined) closeSync(file);
  }
}

/** An argument of a call, with bytes in place of a `DeltaFile`, also in a map. Throws `EngineError` `missing-blob`, `disk`. */
export function withDeltaBytes(argument: unknown): unknown {
  if (argument instanceof Map)
    return new Map([...argument].map(([key, value]) => [key, withDeltaBytes(value)]));
  return (argument as DeltaFile | undefined)?.kind === 'delta-file'
    ? readDelta(argument as DeltaFile)
    : argument;
}
