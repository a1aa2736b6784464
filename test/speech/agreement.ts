import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createRandom } from '@murmuration/base';
import { createGraphBuilder, withRunnableOpset } from '@murmuration/graph';
import { openCheckpoint, speechGraphOf, vocabularyOf, whisperOf } from '@murmuration/models';
import { createSession, createSpeechDecoder, createTensor, loadRuntime } from '@murmuration/training';
import { logMel } from '../../packages/models/src/speech/log-mel.ts';
import { toneOf } from '../tones.ts';
import { torchPython } from '../torch-python.ts';

const integers = (values) => createTensor('int64', BigInt64Array.from(values, BigInt), [1, values.length]);

function assertNear(actual, expected, tolerance, what) {
  assert.equal(actual.length, expected.length);
  const largest = expected.reduce((most, value, at) => Math.max(most, Math.abs(value - actual[at])), 0);
  assert.ok(largest < tolerance, `${what} differ by ${largest}`);
}

/** Log-mel, the training graph and the cached decoder, against `transformers`. */
export async function assertAgreesWithTransformers(model: string, scratch: string): Promise<void> {
  const checkpoint = openCheckpoint(model);
  const { marks, languages } = vocabularyOf(checkpoint.tokenizer);
  const { melBins, vocabulary } = whisperOf(checkpoint.config);
  const random = createRandom('audio');
  const samples = toneOf(330, 2.01).map(
    (value, at) => value * Math.sin(at / 900) + 0.05 * (random.unit() - 0.5),
  );
  const tokens = [marks.start, languages.en, marks.transcribe, marks.noTimestamps, 71, 72, 200];
  const out = join(scratch, 'samples');
  writeFileSync(out, samples);
  execFileSync(
    torchPython.path,
    [join(import.meta.dirname, 'reference.py'), model, out, JSON.stringify(tokens), out],
    { stdio: 'pipe' },
  );
  const [mel, logits] = ['mel', 'logits'].map(
    (name) => new Float32Array(new Uint8Array(readFileSync(`${out}.${name}`)).buffer),
  );

  await loadRuntime();
  const audio = createTensor('float32', new Float32Array(480_000), [1, 480_000]);
  audio.data.set(samples);
  const graph = createGraphBuilder('mel');
  const features = logMel(graph, graph.input('audio', 'float32', [1, 480_000]), melBins);
  graph.output(features, 'float32');
  assertNear(
    (await (await createSession(withRunnableOpset(graph.model()), 1)).run({ audio }))[features].data,
    mel,
    1e-4,
    'features',
  );
  const session = await createSession(speechGraphOf(checkpoint), 1);
  const whole = await session.run({ audio, spans: integers(Array(1_500).fill(1)), tokens: integers(tokens) });
  assertNear(whole.logits.data, logits, 2e-3, 'logits');
  const read = (await (await createSpeechDecoder(checkpoint, 1)).hear(samples))();
  await read(tokens.slice(0, 4));
  for (const at of [4, 5, 6])
    assertNear(
      await read([tokens[at]]),
      logits.subarray(at * vocabulary, (at + 1) * vocabulary),
      2e-3,
      'cached logits',
    );
}
