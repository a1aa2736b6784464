import { open } from 'node:fs/promises';

/** Why a file cannot be read at the moment, found by reading one byte. A cloud placeholder opens, and fails only then. */
export async function readErrorOf(path: string): Promise<Error | undefined> {
  try {
    const file = await open(path);
    await file.read(new Uint8Array(1), 0, 1, 0).finally(() => file.close());
    return undefined;
  } catch (error) {
    const isNoFile = ['ENOENT', 'EISDIR'].includes((error as NodeJS.ErrnoException).code ?? '');
    return isNoFile ? undefined : Object.assign(error as Error, { path });
  }
}
