/** Fine-tuned classifiers of each encoder family, exported as folders and loaded by the real `transformers`. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { createLayout, createRandom } from '@murmuration/base';
import { exportModel, parametersOf, prepareTraining, trainedWeights } from '@murmuration/graph';
import { encoderFolder, tinyEncoders } from '../../../../test/tiny-encoders.ts';
import { torchPython } from '../../../../test/torch-python.ts';
import {
  checkpointIn,
  classifierGraphOf,
  classifierOf,
  openCheckpoint,
  saveClassifier,
} from '../../src/index.ts';
import { temporaryFolder } from '../setting.ts';
import { furthest, logitsOf } from './logits-of.ts';

const program = `
import json, pathlib, sys, torch, transformers
torch.set_num_threads(1)
texts, results = json.load(sys.stdin), {}
for folder in pathlib.Path(sys.argv[1]).iterdir():
    model, found = transformers.AutoModelForSequenceClassification.from_pretrained(folder, output_loading_info=True)
    assert not any(found.values()), (folder.name, found)
    assert model.config.architectures == [type(model).__name__], folder.name
    tokenizer = transformers.AutoTokenizer.from_pretrained(folder)
    results[folder.name] = {
        "ids": tokenizer(texts)["input_ids"],
        "truncated": len(tokenizer("bad " * 99, truncation=True)["input_ids"]),
        "logits": model(**tokenizer(texts, padding=True, return_tensors="pt")).logits.flatten().tolist(),
        "labels": [each["label"] for each in transformers.pipeline("text-classification", str(folder))(texts)],
    }
print(json.dumps(results))
`;

const classes = ['risk_factor', 'Größe'];

test('transformers computes the tokens, logits and labels of a fine-tuned classifier', {
  skip: torchPython.skip,
}, async (t) => {
  const root = temporaryFolder(t);
  const expected = new Map<string, Float32Array>();
  for (const [name, tiny] of Object.entries(tinyEncoders)) {
    const classifier = classifierOf(openCheckpoint(encoderFolder(t, tiny)), classes, 'seed');
    const { model, frozen } = prepareTraining(classifierGraphOf(classifier), {
      loss: { kind: 'cross-entropy' },
      trains: { kind: 'lora', rank: 2, full: classifier.head },
    });
    const random = createRandom(name);
    const parameters = Float32Array.from(
      { length: createLayout(parametersOf(model)).length },
      () => random.unit() - 0.5,
    );
    const merged = checkpointIn(model, { weights: trainedWeights(model, { parameters, frozen }).merged });
    assert.ok(merged);
    mkdirSync(join(root, name));
    await saveClassifier(join(root, name), { ...merged, tokenizer: classifier.tokenizer }, { context: 60 });
    expected.set(name, await logitsOf(exportModel(model, { parameters, frozen }), tiny.ids));
  }
  const input = JSON.stringify(tinyEncoders.bert.texts);
  const results = JSON.parse(
    execFileSync(torchPython.path, ['-B', '-c', program, root], { input, stdio: 'pipe', encoding: 'utf8' }),
  );
  for (const [name, { ids }] of Object.entries(tinyEncoders)) {
    const [logits, result] = [expected.get(name) as Float32Array, results[name]];
    assert.deepEqual([result.ids, result.truncated], [ids, 60], name);
    assert.ok(furthest(logits, result.logits) < 1e-4, name);
    const likeliest = ids.map(
      (_, row) => classes[Number(Number(logits[2 * row + 1]) > Number(logits[2 * row]))],
    );
    assert.deepEqual(result.labels, likeliest, name);
  }
});
