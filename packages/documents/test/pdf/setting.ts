import { readFileSync } from 'node:fs';
import { readPdf } from '../../src/pdf/read-pdf.ts';

export const fixture = (name: string): Buffer => readFileSync(new URL(`fixtures/${name}`, import.meta.url));

export const textAt = (x: number, y: number, text: string, font = '/F 12'): string =>
  `BT ${font} Tf ${x} ${y} Td (${text}) Tj ET `;

/** Each block as `kind: text`, and then what is hidden. */
export async function outlineOf(file: string | Buffer, keepsHidden = false): Promise<string[]> {
  const bytes = Uint8Array.from(typeof file === 'string' ? Buffer.from(file, 'latin1') : file);
  const { blocks, hidden } = await readPdf({ bytes, keepsHidden, needsIdentity: false }, () => undefined);
  return [
    ...blocks.map(({ kind, level = '', text }) => `${kind}${level}: ${text}`),
    ...hidden.map(({ what }) => what),
  ];
}
