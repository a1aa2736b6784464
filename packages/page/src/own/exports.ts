/** The dashboard's exports: the formats that it offers, and its requests, which a worker carries out. */

import { homedir } from 'node:os';
import { resolve } from 'node:path';
import { exportKindsOf } from '@murmuration/run';
import { expandHome } from '@murmuration/system';
import { invalidValue, Refusal } from '@murmuration/system/web';
import type { ExportChoice, ExportFormat } from '../actions.ts';
import type { ExportRequest } from './save-asked.ts';
import { createWorker } from './worker.ts';

/** The default path is a stem with the suffix. */
const formats = {
  transformers: { kind: 'transformers', suffix: '-model' },
  gguf: { kind: 'gguf', suffix: '-model.gguf' },
  ollama: { kind: 'ollama', suffix: '-ollama' },
  adapter: { kind: 'peft', suffix: '-adapter' },
} as const satisfies Record<ExportFormat, object>;

const formatNames = Object.keys(formats) as readonly ExportFormat[];

type Asked = Readonly<Record<string, unknown>>;

export interface Exports {
  /** Absent until the peer has the model's graph. */
  choices(): readonly ExportChoice[] | undefined;
  /** One at a time. Rejects with a `Refusal`. */
  save(asked: Asked): Promise<object>;
  close(): void;
}

function requestOf(stem: string, asked: Asked): ExportRequest {
  const format = formatNames.find((name) => name === (asked.format ?? 'transformers'));
  if (!format) throw invalidValue('format', `expected one of ${formatNames.join(', ')}.`);
  const typed = typeof asked.path === 'string' ? asked.path.trim() : '';
  // No shell expands what is typed in a browser.
  const path = resolve(expandHome(typed, homedir()) || stem + formats[format].suffix);
  const isGguf = /\.gguf$/i.test(path);
  if (format === 'gguf' && !isGguf)
    throw invalidValue('path', `a GGUF file must end in .gguf. Use ${path}.gguf`);
  if (isGguf && (asked.format === 'transformers' || format === 'ollama'))
    throw invalidValue('path', `the format ${format} is a folder. Choose a name that does not end in .gguf.`);
  return { format, path, replaces: asked.replaces === true };
}

export async function openExports(store: string, stem: string): Promise<Exports> {
  const worker = createWorker(store);
  let choices: readonly ExportChoice[] | undefined;
  let isLooking = false;

  /** A peer that has just joined has neither settings nor graph. */
  async function look(): Promise<void> {
    isLooking = true;
    const kinds = await exportKindsOf(store).catch(() => undefined);
    choices =
      kinds &&
      formatNames
        .filter((format) => kinds.includes(formats[format].kind))
        .map((format) => ({ format, path: stem + formats[format].suffix }));
    isLooking = false;
  }

  await look();
  return {
    choices() {
      if (!choices && !isLooking) void look();
      return choices;
    },
    async save(asked) {
      const request = requestOf(stem, asked);
      if (worker.isStarted())
        throw new Refusal('Cannot export: another export is in progress. Try again when it has finished.', {
          status: 409,
        });
      return worker.run({ kind: 'export', ...request }).finally(worker.close);
    },
    close: worker.close,
  };
}
