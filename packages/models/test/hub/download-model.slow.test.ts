import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import {
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { fileSystem } from '@murmuration/system';
import { commitOf, llamaHeader, type MockFile, startMockHub } from '../../../../test/mock-hub.ts';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { tinyImages } from '../../../../test/tiny-image-models.ts';
import { RepositoryCache } from '../../src/hub/cache.ts';
import type { DownloadInit } from '../../src/hub/download-model.ts';
import {
  type DownloadProgress,
  downloadModel,
  findConfig,
  type HubName,
  parseHubName,
} from '../../src/hub/index.ts';
import type { HubSettings } from '../../src/hub/settings.ts';

const { config, head, size } = llamaHeader({ width: 64, layers: 4 });
const weights = Buffer.concat([
  head,
  Buffer.from(Array.from({ length: size - head.length }, (_, at) => at % 251)),
]);
const json = (value: unknown): Buffer => Buffer.from(JSON.stringify(value));
const configWith = (settings: object): Buffer => json({ ...JSON.parse(config.toString()), ...settings });
type Files = Readonly<Record<string, MockFile | undefined>>;
const usual: Files = {
  'config.json': config,
  'tokenizer.json': json({ model: {} }),
  'chat_template.jinja': Buffer.from('{{ messages }}'),
  'model.safetensors': weights,
  'pytorch_model.bin': Buffer.from('not needed'),
};
const filesWith = (changes: Files): Map<string, MockFile> =>
  new Map(
    Object.entries({ ...usual, ...changes }).flatMap(([name, file]) => (file ? [[name, file] as const] : [])),
  );

async function setUp(t: TestContext, changes: Files = {}, token?: string) {
  const repository = { files: filesWith(changes), ...(token && { token }) };
  const hub = await startMockHub(t, { 'us/tiny': repository });
  const cache = mkdtempSync(join(tmpdir(), 'murmuration-hub-'));
  t.after(() => rmSync(cache, { recursive: true, force: true }));
  const settings = { endpoint: hub.endpoint, cache, token: undefined, isOffline: false, timeoutMs: 60_000 };
  const download = (name = 'us/tiny', init: DownloadInit & Partial<HubSettings> = {}): Promise<string> =>
    downloadModel(parseHubName(name) as HubName, { ...init, settings: { ...settings, ...init } });
  const folder = join(cache, 'models--us--tiny');
  const parts = (): string[] => readdirSync(join(folder, 'blobs')).filter((name) => name.includes('.'));
  return { hub, settings, download, folder, parts, commit: commitOf(repository) };
}

const assertWeights = (path: string): void =>
  assert.ok(readFileSync(join(path, 'model.safetensors')).equals(weights));

test('downloadModel fetches only the needed files, into the layout of Python, and then makes no request', async (t) => {
  const { hub, download, folder, commit } = await setUp(t);
  const seen: DownloadProgress[] = [];
  const path = await download('us/tiny', { onProgress: (progress) => seen.push(progress) });
  assert.equal(path, join(folder, 'snapshots', commit));
  assert.equal(readFileSync(join(folder, 'refs/main'), 'utf8'), commit);
  assert.deepEqual(readdirSync(path).sort(), [
    'chat_template.jinja',
    'config.json',
    'model.safetensors',
    'tokenizer.json',
  ]);
  assert.match(realpathSync(join(path, 'model.safetensors')), /blobs.[0-9a-f]{64}$/);
  assertWeights(path);
  const totalBytes = size + 26;
  assert.deepEqual(
    [seen[0], seen.at(-1)],
    [
      { bytes: 0, totalBytes },
      { bytes: totalBytes, totalBytes },
    ],
  );
  hub.requests.length = 0;
  assert.equal(await download(), path);
  assert.equal(await download(`us/tiny@${commit}`), path);
  assert.equal(await download('us/tiny', { isTokenizer: true }), path);
  assert.deepEqual(hub.requests, []);
});

test('downloadModel fetches no weights for a tokenizer, and does not take that snapshot for the model', async (t) => {
  const { hub, download } = await setUp(t);
  await download('us/tiny', { isTokenizer: true });
  assert.ok(!hub.requests.some(({ isCdn }) => isCdn));
  await assert.rejects(download('us/tiny', { isOffline: true }), { code: 'offline' });
  assertWeights(await download());
});

test('downloadModel completes what Python left out, and uses the cache where the hub is silent or gone', async (t) => {
  const { hub, download } = await setUp(t);
  const path = await download();
  const template = join(path, 'chat_template.jinja');
  rmSync(realpathSync(template));
  await download();
  assert.equal(readFileSync(template, 'utf8'), '{{ messages }}');
  rmSync(template);
  hub.isSilent = true;
  assert.equal(await download(), path);
  hub.close();
  assert.equal(await download('us/tiny@main'), path);
  assert.equal(await download('us/tiny', { isOffline: true }), path);
  await assert.rejects(download('us/other'), /connection to .* failed \(.*ECONNREFUSED.*Check the network/);
});

test('downloadModel updates a model whose branch is named, and keeps unchanged weights', async (t) => {
  const { hub, download } = await setUp(t);
  const old = await download();
  hub.repositories.set('us/tiny', { files: filesWith({ 'README.md': Buffer.from('new') }) });
  assert.equal(await download(), old);
  const updated = await download('us/tiny@main');
  assert.notEqual(updated, old);
  assert.equal(await download(), updated);
  assertWeights(updated);
  assert.equal(hub.downloads().length, 1);
});

for (const ignoresRanges of [false, true])
  test(`downloadModel resumes what an ended process left; ranges ignored: ${ignoresRanges}`, async (t) => {
    const { hub, download, parts, folder } = await setUp(t);
    hub.sendWeights = (response, bytes) => response.write(bytes.subarray(0, 100_000));
    const onProgress = ({ bytes }: DownloadProgress): void => assert.ok(bytes < 100_000, 'interrupted');
    await assert.rejects(download('us/tiny', { onProgress }), /interrupted/);
    const part = parts().find((name) => name.indexOf('.') === 64) ?? '';
    const { pid } = spawnSync(process.execPath, ['--version']);
    const kept = readFileSync(join(folder, 'blobs', part)).length;
    renameSync(join(folder, 'blobs', part), join(folder, 'blobs', part.replace(/\.\d+-/, `.${pid}-`)));
    Object.assign(hub, { ignoresRanges });
    hub.sendWeights = (response, bytes) => response.end(bytes);
    assertWeights(await download());
    assert.ok(kept > 0);
    assert.equal(hub.downloads().at(-1)?.range, `bytes=${kept}-${size - 1}`);
    assert.deepEqual(parts(), []);
  });

test('downloadModel resumes by itself after a connection that breaks or stalls', async (t) => {
  const { hub, download } = await setUp(t);
  hub.sendWeights = (response, bytes) => {
    const turn = hub.downloads().length;
    if (turn > 2) response.end(bytes);
    else response.write(bytes.subarray(0, 50_000), () => turn === 1 && response.destroy());
  };
  assertWeights(await download('us/tiny', { timeoutMs: 3_000 }));
  assert.match(hub.downloads().at(-1)?.range ?? '', /^bytes=[1-9]/);
});

test('downloadModel repeats every kind of request after a 429 or a reset', async (t) => {
  const faults = [(response) => response.writeHead(429).end(), (response) => response.destroy()];
  const cases = ['/revision/', '/tree/', 'config.json', 'model.safetensors'].flatMap((route) =>
    faults.map(async (fault) => {
      const { hub, download } = await setUp(t);
      let count = 0;
      hub.disturb = ({ path }, response) => path.includes(route) && count++ === 0 && fault(response);
      assertWeights(await download());
      assert.ok(count > 1);
    }),
  );
  await Promise.all(cases);
});

test('downloadModel pauses as long as the hub asks, unless that is too long', async (t) => {
  const { hub, download } = await setUp(t);
  const onRetry = (reason: string, pauseMs: number) => assert.fail(`${pauseMs} ms: ${reason}`);
  const ratelimit = '"api";r=0;t=290';
  for (const [status, headers, message] of [
    [429, { 'retry-after': '8' }, /^8000 ms.*HF_TOKEN/],
    [429, { ratelimit }, /^290000 ms/],
    [
      503,
      { date: new Date(1e12).toUTCString(), 'retry-after': new Date(1e12 + 9_000).toUTCString() },
      /^9000 ms/,
    ],
    [503, { ratelimit, 'retry-after': 'soon' }, /^500 ms/],
    [429, { 'retry-after': '3600' }, /Try again in 60 minutes; set HF_TOKEN/],
  ]) {
    hub.disturb = (_, response) => response.writeHead(status, headers).end();
    await assert.rejects(download('us/tiny', { onRetry }), { message });
  }
});

test('downloadModel waits for a virus scanner that holds a finished file', async (t) => {
  const { download } = await setUp(t);
  const real = { ...fileSystem };
  t.after(() => Object.assign(fileSystem, real));
  let tries = 0;
  function rename(from: string, to: string): void {
    if (from.endsWith('.incomplete') && tries++ === 0)
      throw Object.assign(new Error('held'), { code: 'EBUSY' });
    real.rename(from, to);
  }
  Object.assign(fileSystem, { platform: 'win32', rename });
  assertWeights(await download());
  assert.ok(tries > 1);
});

test('RepositoryCache keeps no second copy on a disk without links', (t) => {
  const cache = new RepositoryCache(temporaryFolder(t), 'us/tiny');
  const files = ['one', 'same'].map((name) => ({ name, commit: 'c', size: 1, hash: 'a'.repeat(64) }));
  writeFileSync(cache.blobOf(files[0]), 'x');
  cache.link(files, []);
  for (const file of files) assert.equal(readFileSync(cache.pathOf(file), 'utf8'), 'x');
  assert.deepEqual(readdirSync(join(cache.blobOf(files[0]), '..')), []);
});

test('downloadModel keeps no file with a wrong hash', async (t) => {
  const { hub, download, parts } = await setUp(t);
  hub.sendWeights = (response, bytes) => response.end(Buffer.from(bytes).fill(7, bytes.length - 1));
  await assert.rejects(download(), /model\.safetensors was damaged in transit/);
  assert.deepEqual(
    parts().filter((name) => name.indexOf('.') === 64),
    [],
  );
  await assert.rejects(download('us/tiny', { isOffline: true }), { code: 'offline' });
});

test('downloadModel can run several times at once', async (t) => {
  const { download, parts } = await setUp(t);
  for (const path of await Promise.all([download(), download(), download()])) assertWeights(path);
  assert.deepEqual(parts(), []);
});

test('downloadModel fetches shards, and a header that is longer than the first request', async (t) => {
  const deep = llamaHeader({ width: 8, layers: 90 });
  assert.ok(deep.head.length > 65_536);
  const empty = Buffer.concat([Buffer.of(2, 0, 0, 0, 0, 0, 0, 0), Buffer.from('{}')]);
  const { download } = await setUp(t, {
    'config.json': deep.config,
    'model.safetensors': undefined,
    'model.safetensors.index.json': json({ weight_map: { a: 'a.safetensors', b: 'b.safetensors' } }),
    'a.safetensors': Buffer.concat([deep.head], deep.size),
    'b.safetensors': empty,
  });
  const counts: number[] = [];
  const path = await download('us/tiny', { check: ({ tensors }) => void counts.push(tensors.size) });
  assert.deepEqual(counts, [2 + 9 * 90]);
  rmSync(join(path, 'b.safetensors'));
  await assert.rejects(download('us/tiny', { isOffline: true }), { code: 'offline' });
  assert.ok(readFileSync(join(await download(), 'b.safetensors')).equals(empty));
});

test('downloadModel explains a gated model, and sends the token to the hub alone', async (t) => {
  const { hub, download } = await setUp(t, {}, 'right');
  await assert.rejects(download(), /is gated.*Accept its license at .*us\/tiny.*HF_TOKEN/);
  await assert.rejects(download('us/tiny', { token: 'wrong' }), /is gated.*Request access/);
  assertWeights(await download('us/tiny', { token: 'right' }));
  assert.deepEqual(
    [...new Set(hub.requests.filter(({ isCdn }) => isCdn).map(({ authorization }) => authorization))],
    [undefined],
  );
});

const noWeights = { 'model.safetensors': undefined };
const refusals: readonly (readonly [name: string, changes: Files, message: RegExp])[] = [
  ['us/tinny', {}, /not a local file or folder, or a model at .*Check the spelling/],
  ['us/tiny@v9', {}, /no revision v9/],
  ['us/tiny:Q8_0', {}, /no GGUF files\. Omit :Q8_0/],
  ['us/tiny', { 'config.json': configWith({ model_type: 't5' }) }, /us\/tiny is not supported.*"t5".*llama/],
  ['us/tiny', { 'config.json': configWith({ model_type: 'bert' }) }, /"bert" is a text encoder.*--label/],
  [
    'us/tiny',
    { 'config.json': configWith({ quantization_config: { quant_method: 'awq' } }) },
    /quantized with awq/,
  ],
  ['us/tiny', { 'config.json': configWith({ num_hidden_layers: 5 }) }, /has no weight model\.layers\.4/],
  [
    'us/tiny',
    { 'model.safetensors': Buffer.from(weights.toString('latin1').replace('"BF16"', '"F8_E"'), 'latin1') },
    /unsupported dtype F8_E/,
  ],
  ['us/tiny', noWeights, /no safetensors weights.*Convert/],
  ['us/tiny', { 'tokenizer.json': undefined }, /no tokenizer\.json/],
  [
    'us/tiny',
    { ...noWeights, 'config.json': undefined, 'adapter_config.json': json({}) },
    /only a LoRA adapter/,
  ],
  [
    'us/tiny',
    { ...noWeights, 'a-Q2_K.gguf': weights, 'a-F16.gguf': weights },
    /us\/tiny:TAG with one of Q2_K, F16/,
  ],
  [
    'us/tiny',
    { ...noWeights, 'model.safetensors.index.json': json({ weight_map: { a: '../a' } }) },
    /is not a file name in the same folder/,
  ],
  ['us/tiny', { 'model.safetensors': { head, size: 2 ** 52 } }, /are free in .*HF_HUB_CACHE/],
];

for (const [name, changes, message] of refusals)
  test(`downloadModel refuses before it downloads weights: ${message.source}`, async (t) => {
    const { hub, download } = await setUp(t, changes);
    await assert.rejects(download(name), message);
    assert.deepEqual(hub.downloads(), []);
  });

test('an image model is recognized by its config, and downloaded with its preprocessing', async (t) => {
  const files = Object.entries(tinyImages.models.dinov2.files).map(([name, bytes]) => [
    name,
    Buffer.from(bytes, 'latin1'),
  ]);
  const none = { 'tokenizer.json': undefined, 'chat_template.jinja': undefined };
  const { settings, download } = await setUp(t, { ...none, ...Object.fromEntries(files) });
  const typeOf = async (may: boolean) =>
    (await findConfig('us/tiny', { settings, mayDownload: () => may }))?.model_type;
  assert.deepEqual([await typeOf(false), await typeOf(true)], [undefined, 'dinov2']);
  await assert.rejects(download(), /is an image model/);
  const path = await download('us/tiny', { isImageModel: true });
  assert.deepEqual(readdirSync(path).sort(), [
    'config.json',
    'model.safetensors',
    'preprocessor_config.json',
  ]);
  assert.equal(await typeOf(false), 'dinov2');
});
