/** A small model that knows English, made once: the demo's, taught the documentation in npm's @intlayer/docs. */
import { existsSync, mkdirSync, mkdtempSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { createRun } from '@murmuration/peer';
import { removeTree } from '@murmuration/system';
import { prepareCorpus } from '../../../packages/cli/src/demo/corpus.ts';
import { demoRun } from '../../../packages/cli/src/demo/found-run.ts';
import { peerOf } from '../../lab/ledger.ts';
import { keepDefault, resultsFolder } from '../kept-results.ts';
import { trainTogether } from '../leaks/train-together.ts';
import { base } from './defaults.ts';

/** The path of an ONNX file with its weights. */
export async function baseModel(rounds: number): Promise<string> {
  const { batch, k, bits } = base;
  const cache = resultsFolder(keepDefault, 'privacy');
  const path = join(cache, `english-${rounds}.onnx`);
  if (existsSync(path)) return path;
  mkdirSync(cache, { recursive: true });
  const directory = mkdtempSync(join(cache, 'base-'));
  try {
    const texts = await prepareCorpus(join(directory, 'texts'), ['en']);
    const { spares: _, ...settings } = demoRun(rounds);
    const created = createRun({
      ...settings,
      batch,
      k,
      kMin: k,
      bits,
      feedback: 1,
      ahead: 1,
      nonce: '0'.repeat(32),
      founders: [peerOf(0)],
    });
    const made = join(directory, 'model.onnx');
    await trainTogether({
      created,
      directory,
      data: [texts.map(({ folder }) => folder)],
      rounds,
      engine: { threads: 2 },
      onEnd: ([engine]) => engine?.exportOnnx(made),
    });
    renameSync(made, path);
    return path;
  } finally {
    removeTree(directory);
  }
}
