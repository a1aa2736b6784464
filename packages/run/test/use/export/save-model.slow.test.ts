import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';
import { graphOf, openCheckpoint } from '@murmuration/models';
import { createPeer, textModel } from '@murmuration/peer';
import { createTokenizerSource, readTokenizerFiles, trainVocabulary } from '@murmuration/tokenizer';
import { exportModel, found, generate, modelFromFile, saveModel } from '../../../src/index.ts';

describe('saveModel', () => {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-save-'));
  after(() => rmSync(folder, { recursive: true, force: true }));
  const at = (...names: string[]): string => join(folder, ...names);
  const model = textModel({ context: 32, width: 32, layers: 1, heads: 2 });

  test('writes the model of a round that is certified, in all forms, while its peer trains', {
    timeout: 240_000,
  }, async () => {
    const directory = at('peer');
    writeFileSync(
      at('text.txt'),
      Array.from({ length: 400 }, (_, line) => `line ${line} of a text`).join('\n'),
    );
    await found({ directory, name: 'ours', model, batch: 2, steps: 2, closed: true });
    const peer = await createPeer({
      config: {
        directory,
        data: [at('text.txt')],
        listen: ['/ip4/127.0.0.1/tcp/0'],
        mdns: false,
        threads: 1,
      },
    });
    const certified = Promise.withResolvers<void>();
    peer.on((event) => {
      if (event.kind === 'certified' && event.round >= 3) certified.resolve();
    });
    await certified.promise;
    const saved = await saveModel({ directory, path: at('model'), kind: 'transformers' });
    await saveModel({ directory, path: at('for-js'), kind: 'onnx' });
    await saveModel({ directory, path: at('model.gguf'), kind: 'gguf' });
    await saveModel({ directory, path: at('for-ollama'), kind: 'ollama', storage: 'q8_0' });
    await exportModel({ directory, file: at('model.onnx') });
    await peer.stop();

    assert.ok(saved.round >= 2, `expected round 2 or more, got ${saved.round}`);
    assert.equal(saved.peers, 1);
    const card = readFileSync(at('model', 'README.md'), 'utf8');
    assert.ok(card.includes(saved.runId) && card.includes(saved.stateRoot ?? ''));
    const secret = readFileSync(at('peer', 'secret'));
    for (const encoding of ['hex', 'base64url', 'latin1'] as const)
      assert.ok(!card.includes(secret.toString(encoding).trim()));
    assert.ok(graphOf(openCheckpoint(at('model'))).graph.nodes.length > 0);
    assert.equal(openCheckpoint(at('model.gguf')).config.model_type, 'gpt2');
    assert.deepEqual(readdirSync(at('for-ollama')).sort(), [
      'Modelfile',
      'README.md',
      'model.gguf',
      'murmuration.json',
    ]);
    assert.ok(existsSync(at('for-js', 'onnx', 'model.onnx')));
    assert.ok((await generate({ file: at('model.onnx'), bytes: 5 })).length > 0);
  });

  test('keeps the special tokens of the tokenizer that the run was founded with', async () => {
    const directory = at('special');
    const named = {
      bos_token: '<|begin_of_text|>',
      eos_token: '<|im_end|>',
      pad_token: '<|end_of_text|>',
      additional_special_tokens: ['<|im_start|>'],
    };
    const texts = [readFileSync(new URL('../../../../../LICENSE-APACHE', import.meta.url))];
    const { file } = trainVocabulary({ vocabulary: 300, groups: [{ name: 'en', texts }] });
    const tokenizer = createTokenizerSource(file, named);
    await found({
      directory,
      name: 'ours',
      model: textModel({ context: 32, width: 32, layers: 1, heads: 2, tokenizer }),
    });
    await saveModel({ directory, path: at('special-model'), kind: 'transformers' });
    await exportModel({ directory, file: at('special.onnx') });
    assert.deepEqual(openCheckpoint(at('special-model')).tokenizer?.specialTokens, named);
    assert.deepEqual(readTokenizerFiles(at('special.tokenizer')).specialTokens, named);
  });

  test('writes nothing once it is told to stop', async () => {
    const directory = at('stopped');
    await found({ directory, name: 'ours', model });
    const reason = new Error('stopped');
    for (const [kind, path] of [
      ['transformers', at('half')],
      ['gguf', at('half.gguf')],
    ] as const)
      await assert.rejects(saveModel({ directory, path, kind, signal: AbortSignal.abort(reason) }), reason);
    assert.ok(!readdirSync(folder).some((name) => name.startsWith('half')));
  });

  test('says what to do where a run has no adapters, or created from an ONNX file', async () => {
    const directory = at('whole');
    await found({ directory, name: 'ours', model });
    for (const kind of ['peft', 'gguf-adapter'] as const)
      await assert.rejects(saveModel({ directory, path: at('adapter'), kind }), {
        code: 'no-checkpoint',
        message: /--train lora.*Export the whole model instead\.$/,
      });
    const fixture = fileURLToPath(new URL('../fixtures/small-gpt2', import.meta.url));
    writeFileSync(at('model-of-others.onnx'), gunzipSync(readFileSync(join(fixture, 'model.onnx.gz'))));
    const others = await modelFromFile({
      file: at('model-of-others.onnx'),
      text: {},
      loss: { kind: 'cross-entropy' },
      context: 32,
      tokenizer: fixture,
    });
    await found({ directory: at('others'), name: 'others', model: others.model, batch: others.batch });
    await assert.rejects(saveModel({ directory: at('others'), path: at('unknown'), kind: 'transformers' }), {
      code: 'no-checkpoint',
      message: /created from an ONNX file.*such as model\.onnx$/,
    });
    assert.ok(!existsSync(at('adapter')) && !existsSync(at('unknown')));
  });
});
