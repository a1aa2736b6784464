/** How a keeper lives with little room, and with none. */
import { diskOf, folderBytes, type OpenedBook, type Sending, StoreError } from '@murmuration/store';
import { diskLowShare, diskReserveBytes, unwrittenLinesMax } from '../defaults.ts';
import type { PeerLimits } from '../limits/peer-limits.ts';

export const isDiskFull = (error: unknown): boolean =>
  error instanceof StoreError && error.code === 'disk-full';

/** Bytes that may still be stored. It leaves the reserve that a peer's blobs leave. */
export function keeperRoom(directory: string, { diskBytesMax }: PeerLimits): number {
  const free = diskOf(directory).freeBytes - diskLowShare * diskReserveBytes;
  return diskBytesMax === undefined ? free : Math.min(free, diskBytesMax - folderBytes(directory));
}

/** An egress log whose lines wait in memory, summed, while the disk is full. */
export function bufferedBook(book: OpenedBook): OpenedBook {
  const unwritten = new Map<string, Sending>();
  function flush(): void {
    try {
      for (const [key, line] of unwritten) {
        book.noteSent(line);
        unwritten.delete(key);
      }
    } catch (error) {
      if (!isDiskFull(error)) throw error;
    }
  }
  return {
    noteSent(sending) {
      const line: Sending =
        unwritten.size < unwrittenLinesMax ? sending : { kind: sending.kind, bytes: sending.bytes };
      const key = `${line.kind} ${line.name} ${line.to}`;
      unwritten.set(key, { ...line, bytes: line.bytes + (unwritten.get(key)?.bytes ?? 0) });
      flush();
    },
    close() {
      flush();
      book.close();
    },
  };
}
