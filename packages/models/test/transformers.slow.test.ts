/** Fine-tuned models of each architecture, exported as folders and loaded by the real `transformers`. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { readFixture } from '../../../test/tiny-checkpoints.ts';
import { torchPython } from '../../../test/torch-python.ts';
import { graphOf, mergePart, openCheckpoint, saveFolder } from '../src/index.ts';
import { adapted } from './adapted.ts';
import { multimodalGemma4 } from './graphs/multimodal-gemma4.ts';
import { runGraph, tokensTensor } from './graphs/run-graph.ts';
import { withTrainedPart } from './parts/trained-part.ts';
import { folderOf, readFixture as readFiles, temporaryFolder } from './setting.ts';

const program = `
import json, pathlib, sys, torch, transformers
torch.set_num_threads(1)
for folder in pathlib.Path(sys.argv[1]).iterdir():
    model, found = transformers.AutoModelForCausalLM.from_pretrained(folder, attn_implementation="eager", output_loading_info=True)
    assert not any(found.values()), (folder.name, found)
    assert model.config.architectures in (None, [type(model).__name__]), folder.name
    tokens = torch.tensor(json.loads((folder / "tokens.json").read_text()))
    (folder / "logits.json").write_text(json.dumps(model(input_ids=tokens, use_cache=False).logits.flatten().tolist()))
`;

const names = readdirSync(new URL('graphs/fixtures', import.meta.url)).map((file) =>
  file.replace('.json.gz', ''),
);

test('transformers computes the logits of the fine-tuned model, and of the trunk with a part, from its folder', {
  skip: torchPython.skip,
}, async (t) => {
  const root = temporaryFolder(t);
  const expected = new Map<string, Float32Array>();
  const { checkpoint: ministral, tokens } = readFixture('ministral3');
  const seeing = {
    ...ministral,
    config: {
      model_type: 'mistral3',
      architectures: ['Mistral3ForConditionalGeneration'],
      text_config: ministral.config,
    },
    tensors: new Map([...ministral.tensors].map(([name, tensor]) => [`language_model.${name}`, tensor])),
  };
  const cases = [
    ...names.map((name) => ({ name, ...readFixture(name) })),
    { name: 'mistral3', checkpoint: seeing, tokens },
    { name: 'gemma4-multimodal', checkpoint: multimodalGemma4(), tokens },
    ...['olmo3', 'smollm3', 'granite', 'lfm2'].map((name) => ({
      name: `${name}-gguf`,
      checkpoint: openCheckpoint(join(folderOf(t, readFiles(name)), 'model.gguf')),
      tokens,
    })),
  ];
  for (const { name, checkpoint, tokens } of cases) {
    const path = /^gemma4(-multimodal)?$/.test(name) ? undefined : withTrainedPart(checkpoint);
    const models = {
      [name]: adapted(checkpoint),
      ...(path && { [`${name}-part`]: { forward: graphOf(path), merged: mergePart(path) } }),
    };
    for (const [folder, { forward, merged }] of Object.entries(models)) {
      mkdirSync(join(root, folder));
      await saveFolder(join(root, folder), merged);
      writeFileSync(join(root, folder, 'tokens.json'), JSON.stringify(tokens));
      expected.set(
        folder,
        (await runGraph(forward, { tokens: tokensTensor(tokens) })).logits as Float32Array,
      );
    }
  }
  execFileSync(torchPython.path, ['-B', '-c', program, root], { stdio: 'pipe' });
  for (const [name, logits] of expected) {
    const given: readonly number[] = JSON.parse(readFileSync(join(root, name, 'logits.json'), 'utf8'));
    const furthest = Math.max(...logits.map((value, index) => Math.abs(value - (given[index] as number))));
    assert.ok(furthest < 1e-4, `${name}: off by ${furthest}`);
  }
});
