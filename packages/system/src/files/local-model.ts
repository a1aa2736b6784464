/** Parameters that were trained on this machine alone, as a raw file with a JSON record beside it. No backup contains them. */
import { readFileSync } from 'node:fs';
import type { Cid } from '@murmuration/base';
import { saveFile } from './save-file.ts';

export interface LocalModel {
  readonly path: string;
  /** The hash of the file. A crash between the two writes leaves a record that does not match it. */
  readonly tensors: Cid;
}

/** `undefined` if the record is missing or damaged. */
export function localModelAt<Facts>(path: string): (LocalModel & Facts) | undefined {
  try {
    return { ...JSON.parse(readFileSync(`${path}.json`, 'utf8')), path };
  } catch {
    return undefined;
  }
}

export function recordLocalModel<Facts>({ path, ...record }: LocalModel & Facts): void {
  saveFile(`${path}.json`, Buffer.from(JSON.stringify(record)));
}
