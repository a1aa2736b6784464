/**
 * A process that makes token files of texts as a peer's engine does, and says what it took:
 * `read-corpus.ts '{"directory": …, "paths": […], "tokenizer"?: …}'`. Without a tokenizer file, bytes are tokens.
 */
import { readFileSync } from 'node:fs';
import { createCorpus } from '@murmuration/datasets';
import { readTexts } from '@murmuration/documents';
import { byteTokenizer, openTokenizer } from '@murmuration/tokenizer';
import { peakMB } from '../processes.ts';

export interface CorpusToRead {
  readonly directory: string;
  readonly paths: readonly string[];
  readonly tokenizer?: string;
}

export interface CorpusRead {
  readonly bytes: number;
  readonly tokens: number;
  readonly seconds: number;
  /** Of all threads. */
  readonly cpuSeconds: number;
  /** The most that was resident at once, all of Node included; absent where there is no /proc. */
  readonly peakMB: number | undefined;
}

const { directory, paths, tokenizer: file } = JSON.parse(process.argv[2] ?? '') as CorpusToRead;
const tokenizer = file === undefined ? byteTokenizer : openTokenizer({ file: readFileSync(file) });
const startedMs = performance.now();
const used = process.cpuUsage();
const { report, close } = await createCorpus({ directory, seed: 'run', tokenizer }, (taker, options) =>
  readTexts(paths, taker, options),
);
const { user, system } = process.cpuUsage(used);
close();
const read: CorpusRead = {
  bytes: report.bytes,
  tokens: report.tokens ?? 0,
  seconds: (performance.now() - startedMs) / 1_000,
  cpuSeconds: (user + system) / 1e6,
  peakMB: peakMB(process.pid),
};
console.log(JSON.stringify(read));
