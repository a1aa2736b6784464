/** The Python package, installed as the guides say, on the oldest versions that its pyproject.toml names. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { initRun, saveModel, startPeer, verify } from '@murmuration/run';
import { pythonFolder } from '@murmuration/trainer';
import { runMurmur } from '../../packages/cli/test/murmur-process.ts';
import { readSafetensors } from '../../packages/models/src/files/folder/read-safetensors.ts';
import { encodings } from '../../packages/models/src/saving/encodings.ts';
import { writeSafetensors } from '../../packages/models/src/saving/write-safetensors.ts';
import { condaPackage } from '../../scripts/conda-package.ts';
import { seed } from '../seed.ts';
import { enterFolder, peerOptions } from '../train/local-peer.ts';
import { until } from '../until.ts';

const { bin, skip } = condaPackage('python');
const project = readFileSync(join(pythonFolder, 'pyproject.toml'), 'utf8');
const oldest = [...project.matchAll(/"(torch|numpy|onnx|transformers)>=([\d.]+)"/g)].map(
  ([, name, version]) => `${name}==${version}`,
);
/** This PyTorch has no FSDP on CPUs, and this transformers cannot build two of the models. */
const tooNew = [
  ...['fsdp', 'hsdp_has', 'uneven_shards', 'is_sharded', 'sharded_model', 'share_the_layers'],
  ...['sigusr1', 'sees_the_data', 'gpt_neox', 'phi3'],
];
const { directory } = peerOptions;

/** Adds 0.25 to each weight in each step, until the file `enough` exists. */
const loop = `
import importlib.util, os, time, torch
from murmuration_trainer import attach

assert not any(map(importlib.util.find_spec, ["onnx", "transformers"]))
model = torch.nn.Linear(4, 4, bias=False)
optimizer = torch.optim.SGD(model.parameters(), 0.25)
peer = attach(model, optimizer, "jobs")
assert (model.weight == 1).all()
while not os.path.exists("enough"):
    loss = (1000 - model.weight).sum()
    loss.backward()
    optimizer.step()
    optimizer.zero_grad()
    peer.step(loss)
    time.sleep(0.05)
`;

test('the package works on the oldest Python and libraries', { skip, timeout: 3_600_000 }, async (t) => {
  const folder = enterFolder(t);
  const python = join(folder, 'venv/bin/python3');
  const env = { ...process.env, PYTHONDONTWRITEBYTECODE: '', PYTHONPYCACHEPREFIX: join(folder, 'bytecode') };
  const run = (program: string, words: string[], cwd = folder): Promise<string> =>
    new Promise((resolve, reject) =>
      execFile(program, words, { cwd, env, signal: t.signal }, (error, stdout) =>
        error ? reject(new Error(`${error.message}${stdout}`)) : resolve(stdout),
      ),
    );
  const install = (...names: string[]) =>
    run(python, ['-m', 'pip', 'install', '--quiet', '--no-compile', '--constraint', 'oldest.txt', ...names]);
  assert.equal(oldest.length, 4);
  writeFileSync('oldest.txt', oldest.join('\n'));
  await run(join(bin, 'python3'), ['-m', 'venv', 'venv']);
  const [, version] = /(\d+\.\d+)\./.exec(await run(python, ['--version'])) ?? [];
  assert.ok(project.includes(`requires-python = ">=${version}"`), version);
  await install(pythonFolder);

  await t.test('an attached loop trains a run without onnx and transformers', async (t) => {
    const tensors = [['weight', { shape: [4, 4], read: () => new Float32Array(16).fill(1) }]];
    mkdirSync('model');
    await writeSafetensors('model/model.safetensors', { tensors, encoding: encodings.float32 });
    writeFileSync('model/config.json', '{"model_type": "linear"}');
    await initRun({ directory, model: 'model', k: 4_096, steps: 20, seed });
    const events = [];
    const onEvent = (event) => events.push(event.kind);
    const peer = await startPeer({ ...peerOptions, trainer: ['attach:jobs'], onEvent });
    t.after(() => peer.stop());
    await until('the peer waits for a job', () => events.includes('rests'));
    const job = run(python, ['-c', loop]);
    const hasTwoRounds = () => events.filter((kind) => kind === 'certified').length >= 2;
    await Promise.race([job, until('two rounds are certified', hasTwoRounds, 600_000)]);
    writeFileSync('enough', '');
    await job;
    await peer.stop();
    assert.ok((await verify({ directory })).tokens > 0);
    await saveModel({ directory, path: 'out', kind: 'transformers' });
    for (const value of readSafetensors('out/model.safetensors').get('weight').read())
      assert.ok(value > 1 + 2 * 20 * 0.25 - 0.5, `${value}`);
  });

  await t.test('the bundled trainer prints the command that installs them', async () => {
    const { code, stdout } = await runMurmur(
      'doctor',
      '--store',
      'none',
      '--trainer',
      'torch',
      '--launch',
      python,
    );
    const log = /The full output is in (.*)/.exec(stdout)?.[1] ?? assert.fail(stdout);
    t.after(() => rmSync(dirname(log), { recursive: true }));
    assert.match(
      stdout,
      /BAD +trainer +onnx is not installed\. Run `\S+ -m pip install torch numpy onnx transformers`\n/,
    );
    assert.doesNotMatch(readFileSync(log, 'utf8'), /Traceback/);
    assert.equal(code, 1);
  });

  await t.test('the Python tests pass with the extra', async (t) => {
    await install(`${pythonFolder}[trainer]`, 'peft==0.18.1', 'pytest==9.2.0');
    const words = ['-m', 'pytest', '--quiet', '--tb=short', '-p', 'no:cacheprovider'];
    t.diagnostic(await run(python, [...words, '-k', `not (${tooNew.join(' or ')})`], pythonFolder));
  });
});
