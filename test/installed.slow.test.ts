/**
 * The package as a user gets it: packed, installed by the README's command outside the checkout, run by the machine's own
 * Node. Each way in and out is used once, since each loads other files, child processes or native code.
 */
import assert from 'node:assert/strict';
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { after, before, describe, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { gunzipSync, zstdCompressSync } from 'node:zlib';
import { parquetWriteBuffer } from 'hyparquet-writer';
import OpenAI from 'openai';
import { type Exit, exitOf, isKind, lineOf } from '../packages/cli/test/murmur-process.ts';
import { formats } from '../packages/documents/src/formats/formats.ts';
import { mill } from '../packages/documents/test/setting.ts';
import { readFixture } from '../packages/models/test/setting.ts';
import { documents, imageFolders, writeFiles } from './installed/data-files.ts';
import { createUserWithPackage } from './installed/installation.ts';
import { libraryProgram } from './installed/library-program.ts';
import { isWindows } from './installed/user.ts';
import { assertLockedVersions } from './installed/versions.ts';
import { startMockHub } from './mock-hub.ts';
import { writeTinyChatModel } from './tiny-chat-model.ts';

const root = fileURLToPath(new URL('..', import.meta.url));
const home = realpathSync(mkdtempSync(join(tmpdir(), 'murmuration-installed-')));
const user = await createUserWithPackage(home, {
  HF_HOME: join(home, 'hub'),
  HF_TOKEN: '',
  HF_HUB_OFFLINE: '',
});
const running = new Set<ChildProcess>();
after(async () => {
  await Promise.all([...running].map((child) => child.kill() && once(child, 'close')));
  rmSync(home, { recursive: true, force: true });
});

/** Starts the file that `murmur` stands for: on Windows the command is a batch file, which only a shell starts. */
function start(line: string, env: NodeJS.ProcessEnv = {}): ChildProcess {
  const args = [join(user.installed, 'dist/murmur.js'), ...line.split(' ')];
  const child = spawn('node', args, {
    cwd: home,
    env: { ...user.env, ...env },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  running.add(child);
  return child.once('close', () => running.delete(child));
}

async function murmur(line: string, env?: NodeJS.ProcessEnv): Promise<string> {
  const { code, stdout, stderr } = await exitOf(start(line, env));
  assert.equal(code, 0, `murmur ${line}\n${stderr}`);
  return stdout.trim();
}

const twoAtOnce = { concurrency: 2 };
const rounds = 3;
const text = 'text.txt';
const peerOptions = '--listen /ip4/127.0.0.1/tcp/0 --no-mdns --on-battery --json';

describe('the installed package', () => {
  before(() => {
    writeFileSync(join(home, text), readFileSync(join(root, 'LICENSE-APACHE')));
  });

  test('has the versions of the lock file, and downloaded nothing else', () => {
    assertLockedVersions(user.installed);
    assert.deepEqual(user.downloads, []);
  });

  describe('as a command', twoAtOnce, () => {
    test('prints its version', async () => {
      const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { version: string };
      assert.equal((await user.type('murmur --version')).trim(), version);
    });

    test('reads every format of documents', async () => {
      writeFiles(join(home, 'documents'), documents);
      const report = JSON.parse(await murmur('data show documents --speaker Ben --json'));
      assert.deepEqual(report.left, []);
      assert.equal(report.files, Object.keys(documents).length);
      assert.deepEqual(Object.keys(report.formats).sort(), formats.map(({ name }) => name).sort());
    });

    test('measures an ONNX model on arrays and images', async () => {
      const model =
        'packages/graph/test/autodiff/models/fixtures/exported/mobilenet-v2/script-17-train-logits.onnx.gz';
      writeFileSync(join(home, 'classifier.onnx'), gunzipSync(readFileSync(join(root, model))));
      await murmur('init --store images --model classifier.onnx --loss cross-entropy');
      for (const [index, [kind, files]] of Object.entries(imageFolders).entries()) {
        writeFiles(join(home, `images-${index}`), files);
        const measured = await murmur(`eval --store images --data images-${index}`);
        assert.match(
          measured,
          /^loss \d+\.\d+ .*\(20 samples\)\n\naccuracy +\d\.\d+ +\(\d\.\d+ to \d\.\d+\)\n/,
          kind,
        );
      }
    });

    test('checks a model, and tries a GPU, each in a child process', async () => {
      await writeTinyChatModel(join(home, 'tiny'), mill.french);
      assert.match(await murmur('model check tiny --train lora --context 8'), /gradients/);
      await murmur('init --store device --model tiny --context 8');
      const peer = start(`start --store device --data ${text} --device webgpu ${peerOptions}`);
      const { device } = await lineOf(peer, (line) => 'device' in line);
      assert.match((device as { reason: string }).reason, /as requested|no GPU/);
      peer.kill();
    });

    test('contains the PyTorch trainer, and prints its folder', async () => {
      const folder = await murmur('trainer');
      assert.ok(folder.startsWith(user.installed), folder);
      for (const file of [
        'pyproject.toml',
        'murmuration_trainer/__main__.py',
        '../examples',
        '../PROTOCOL.md',
      ])
        assert.ok(existsSync(join(folder, file)), file);
    });
  });

  test('runs on the lowest version of Node that it names', async () => {
    const { engines } = JSON.parse(readFileSync(join(user.installed, 'package.json'), 'utf8'));
    const version = [...engines.node.match(/\d+/g), 0, 0].slice(0, 3).join('.');
    const platform = `${isWindows ? 'win' : process.platform}-${process.arch}`;
    const name = platform === 'darwin-arm64' ? `node-bin-${platform}` : `node-${platform}`;
    await user.type(`npm install --prefix lowest-node ${name}@${version}`);
    const env = { PATH: join(home, 'lowest-node/node_modules', name, 'bin') + delimiter + user.env.PATH };

    // Chunks that only some command loads must find their imports, too.
    const program = `
      for (const name of ['run', 'peer', 'network']) await import('murmuration-peer/' + name);
      for (const file of fs.globSync('dist/*-${'[A-Z2-7]'.repeat(8)}.js'))
        await import(url.pathToFileURL(file));
      console.log(process.versions.node);`;
    const { stdout } = await promisify(execFile)('node', ['--input-type=module', '-e', program], {
      cwd: user.installed,
      env: { ...user.env, ...env },
    });
    assert.equal(stdout.trim(), version);

    const zstd = parquetWriteBuffer({
      columnData: [
        {
          name: 'text',
          data: ['The ferry crosses the lake twice a day, and waits at the pier for the evening train.'],
          type: 'STRING',
        },
      ],
      codec: 'ZSTD',
      compressors: { ZSTD: (bytes) => zstdCompressSync(bytes) },
    });
    writeFiles(join(home, 'lowest-documents'), { ...documents, 'zstd.parquet': new Uint8Array(zstd) });
    const { left } = JSON.parse(await murmur('data show lowest-documents --speaker Ben --json', env));
    assert.deepEqual(left, []);

    await writeTinyChatModel(join(home, 'lowest-model'), mill.french);
    const settings = `--context 16 --batch 2 --steps 2 --rounds ${rounds}`;
    const peer = start(`train ./lowest-model --store lowest --data ${text} ${settings} ${peerOptions}`, env);
    const exit = exitOf(peer);
    await lineOf(peer, isKind('ended')).catch(async () => assert.fail((await exit).stderr));
    assert.match(await murmur('status --store lowest', env), new RegExp(`round +${rounds}`));
    peer.kill('SIGINT');
    await exit;
    await murmur('export lowest-export --store lowest', env);
    await generates('lowest-export', env);
    await murmur('backup lowest.murmur --store lowest', env);
  });

  test('fine-tunes a Hugging Face checkpoint in a closed run', twoAtOnce, async (t) => {
    const hub = await startMockHub(t, { 'us/tiny': { files: readFixture('llama') } });
    await murmur(
      `init --store run --closed --model us/tiny --train lora --context 16 --batch 2 --steps 2 --rounds ${rounds}`,
      { HF_ENDPOINT: hub.endpoint },
    );
    const peer = start(`start --store run --data ${text} --no-until-end ${peerOptions}`, {
      DEBUG: 'murmuration:*',
    });
    const exit: Promise<Exit> = exitOf(peer);
    await lineOf(peer, isKind('ended')).catch(async () => assert.fail((await exit).stderr));

    await Promise.all([
      t.test('which a program follows by the libraries, with their types', useLibraries),
      t.test('shows it on the dashboard', openDashboard),
      t.test('serves it to an OpenAI client', serve),
      ...Object.entries(exported).map(([line, check]) =>
        t.test(`exports ${line}`, async () => {
          await murmur(`export ${line} --store run`);
          await check(line.split(' ')[0] ?? '');
        }),
      ),
    ]);

    peer.kill('SIGINT');
    const { code, stderr } = await exit;
    // Windows has no signals between processes: there this kills the peer.
    assert.equal(code, isWindows ? null : 0);
    assert.match(stderr, /Z murmuration:peer:engine train\(.* took .* ms\n/);
  });
});

async function generates(model: string, env?: NodeJS.ProcessEnv): Promise<void> {
  assert.match(await murmur(`generate --model ${model} --prompt The --bytes 10`, env), /^The./s);
}

const contains =
  (...files: readonly string[]) =>
  (folder: string): void => {
    for (const file of files) assert.ok(readFileSync(join(home, folder, file)).length > 0, file);
  };

/** The arguments of each export, and what shows that it is whole. */
const exported: Readonly<Record<string, (path: string) => unknown>> = {
  'for-transformers': generates,
  'model.onnx': generates,
  'model.gguf': generates,
  'for-peft --adapter': contains('adapter_config.json', 'adapter_model.safetensors'),
  'for-browsers --onnx': contains('onnx/model.onnx', 'config.json', 'tokenizer.json'),
};

async function useLibraries(): Promise<void> {
  const folder = dirname(dirname(user.installed));
  const program = join(folder, 'program.mts');
  writeFileSync(program, libraryProgram);
  const example = join(folder, 'example.mts');
  writeFileSync(example, readFileSync(join(root, 'docs/reference/library.md'), 'utf8').split(/```.*/)[1]);
  const node = async (...args: string[]): Promise<string> =>
    (
      await promisify(execFile)(process.execPath, args, { cwd: folder, env: user.env }).catch((error) =>
        assert.fail(`${error.message}${error.stdout}`),
      )
    ).stdout;
  await node(
    join(root, 'node_modules/typescript/bin/tsc'),
    ...['--module', 'nodenext', '--target', 'es2024', '--strict', '--noEmit', '--types', 'node'],
    ...['--typeRoots', join(root, 'node_modules/@types'), program, example],
  );
  const { link } = JSON.parse(await murmur('link --store run --json'));
  const printed = JSON.parse(await node(program, link));
  assert.deepEqual([printed.round, printed.reach], [rounds, 'loopback']);
  assert.match(printed.link, /^murmur/);
  const reference = readFileSync(join(root, 'docs/reference/exports.md'), 'utf8');
  for (const library of ['run', 'peer', 'network']) {
    const names = await node(
      '-e',
      `import('murmuration-peer/${library}').then((all) => console.log(...Object.keys(all)))`,
    );
    for (const name of names.trim().split(' ')) assert.ok(reference.includes(`### \`${name}\``), name);
  }
}

async function openDashboard(): Promise<void> {
  const page = start('page --store run --listen 127.0.0.1:0');
  assert.ok(page.stdout);
  const { value: address } = await createInterface(page.stdout)[Symbol.asyncIterator]().next();
  const { origin, hash } = new URL(address);
  const expected = {
    '/': /page\.js/,
    '/page.js': /\/?updates/,
    '/page.css': /\.uplot/,
    '/icon.svg': /<svg/,
    '/metrics': new RegExp(`^murmur_round\\{.*\\} ${rounds}$`, 'm'),
  };
  for (const [path, content] of Object.entries(expected)) {
    const response = await fetch(origin + path, { headers: { authorization: `Bearer ${hash.slice(1)}` } });
    assert.equal(response.status, 200, path);
    assert.match(await response.text(), content);
  }
}

async function serve(): Promise<void> {
  const server = start('serve --store run --listen 127.0.0.1:0 --json');
  const { url, model } = await lineOf(server, isKind('listening'));
  const { usage } = await new OpenAI({ baseURL: String(url), apiKey: 'none' }).chat.completions.create({
    model: String(model),
    messages: [{ role: 'user', content: 'Where is the mill?' }],
    max_tokens: 4,
    temperature: 0,
  });
  assert.ok(usage && usage.prompt_tokens > 0 && usage.completion_tokens > 0, JSON.stringify(usage));
}
