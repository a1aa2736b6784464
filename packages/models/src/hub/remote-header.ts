import type { FileBytes } from '../files/storage/file-bytes.ts';
import { headerBytes } from './defaults.ts';
import { HubError } from './errors.ts';
import type { Remote, RemoteFile } from './remote.ts';

/** Runs a parser of headers on the beginning of a remote file, of which more is fetched as long as it asks for more. */
export async function parseRemote<Header>(
  remote: Remote,
  file: RemoteFile,
  parse: (file: FileBytes) => Header,
): Promise<Header> {
  const lengthBytes = 8;
  if (file.size < lengthBytes)
    throw new HubError(`${file.name} has only ${file.size} bytes on the hub. Choose another model`, {
      code: 'unsupported',
    });
  let bytes = Buffer.alloc(0);
  let wanted = Math.min(headerBytes, file.size);
  const read = (from: number, target: Uint8Array): void => {
    const end = from + target.length;
    if (end > bytes.length) {
      wanted = Math.min(Math.max(end, 2 * bytes.length), file.size);
      throw new RangeError('beyond the fetched bytes');
    }
    target.set(bytes.subarray(from, end));
  };
  for (;;) {
    bytes = Buffer.concat([bytes, ...(await Array.fromAsync(remote.read(file, bytes.length, wanted)))]);
    try {
      return parse({ path: file.name, size: file.size, read });
    } catch (error) {
      if (wanted <= bytes.length) throw error;
    }
  }
}
