import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { nameBlob } from '@murmuration/base';
import { textModel } from '@murmuration/peer';
import { openStore } from '@murmuration/store';
import { fc } from '../../../../../test/properties.ts';
import { backUp, found, limitsOf, parseRunLink, policyOf, restore } from '../../../src/index.ts';
import { readTarHeader, tarHeader } from '../../../src/operate/backup/tar-header.ts';

test('tarHeader and readTarHeader agree, also beyond 8 GiB', async () => {
  const sizes = fc.oneof(fc.nat(), fc.integer({ min: 8 ** 11 - 2, max: 8 ** 11 + 2 }), fc.maxSafeNat());
  await fc.assert(
    fc.property(
      sizes,
      fc.nat(),
      fc.nat(511),
      fc.integer({ min: 1, max: 255 }),
      (size, seconds, at, change) => {
        const header = tarHeader({ name: 'snapshots/one', size, seconds });
        assert.deepEqual(readTarHeader(header), { name: 'snapshots/one', size, seconds });
        header[at] = (header[at] as number) ^ change;
        assert.equal(readTarHeader(header), undefined);
      },
    ),
  );
});

describe('a backup', () => {
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-backup-'));
  const place = (name: string): string => join(directory, name);
  const store = place('peer');
  const delta = new Uint8Array(300_000).fill(7);
  const { cid } = nameBlob(delta);

  before(async () => {
    const model = textModel({ context: 32, width: 32, layers: 1, heads: 2 });
    await found({ directory: store, name: 'our model', model, batch: 2, closed: true });
    await limitsOf(store, { upBytesPerSecond: 1e6 });
    writeFileSync(join(store, 'policy.toml'), 'ways = ["backup"]\n');
    const opened = openStore({ directory: store });
    await opened.putBlob(cid, delta);
    opened.putSetting('note', Uint8Array.of(1, 2, 3));
    opened.renewVoteKey();
    opened.close();
  });
  after(() => rmSync(directory, { recursive: true, force: true }));

  test('backUp writes a file for its owner only, and restore makes the same peer of it, as a copy', async () => {
    const file = place('whole.murmur');
    const running = openStore({ directory: store });
    running.putSetting('note', Uint8Array.of(4));
    const made = await backUp({ directory: store, file });
    const { identity, voteKey, runSecret } = running;
    const run = running.runId;
    running.close();
    assert.equal(statSync(file).mode & 0o777, 0o600);
    assert.equal(made.bytes, statSync(file).size);

    const copy = place('new/folder');
    const { kind, peer, runId } = await restore({ file, directory: copy });
    assert.deepEqual([kind, peer, runId], ['whole', identity.peer, run]);
    assert.deepEqual(readdirSync(place('')).sort(), ['new', 'peer', 'whole.murmur']);
    assert.equal((await limitsOf(copy)).limits.upBytesPerSecond, 1e6);
    assert.deepEqual((await policyOf(copy)).policy?.values, { ways: ['backup'] });
    const restored = openStore({ directory: copy });
    assert.deepEqual(restored.getSetting('note'), Uint8Array.of(4));
    assert.deepEqual(await restored.getBlob(cid), delta);
    assert.deepEqual(restored.runSecret, runSecret);
    assert.equal(restored.voteKey.key, voteKey.key);
    assert.equal(restored.isRestored, true);
    restored.close();
    const original = openStore({ directory: store });
    assert.equal(original.isRestored, false);
    original.close();
  });

  test('what was given away of the data goes along', async () => {
    const protectedFile = 'engine/privacy/protected.jsonl';
    const [file, copy] = [place('private.murmur'), place('private')];
    const collection = join(store, 'engine', 'privacy', '0123456789abcdef'.repeat(2));
    mkdirSync(collection, { recursive: true });
    for (const name of ['marks', 'touched', 'spent', 'links', 'spent.new'])
      writeFileSync(join(collection, name), name);
    writeFileSync(join(store, protectedFile), 'paths');
    await backUp({ directory: store, file });
    await backUp({ directory: store, file: `${file}.key`, keyOnly: true });
    rmSync(join(store, 'engine'), { recursive: true });
    await restore({ file, directory: copy });
    const restored = collection.replace(store, copy);
    assert.deepEqual(readdirSync(restored).sort(), ['links', 'marks', 'spent', 'touched']);
    assert.equal(readFileSync(join(restored, 'spent'), 'utf8'), 'spent');
    await restore({ file: `${file}.key`, directory: `${copy}-key` });
    for (const folder of [copy, `${copy}-key`])
      assert.equal(readFileSync(join(folder, protectedFile), 'utf8'), 'paths');
  });

  test('any tar unpacks it, and that is a copy, too', async () => {
    const [file, copy] = [place('tar.murmur'), place('unpacked')];
    await backUp({ directory: store, file });
    mkdirSync(copy);
    execFileSync('tar', ['-xf', file, '-C', copy]);
    const unpacked = openStore({ directory: copy });
    assert.deepEqual(await unpacked.getBlob(cid), delta);
    assert.equal(unpacked.isRestored, true);
    unpacked.close();
  });

  test('keyOnly is small, and has the way to the run', async () => {
    const [file, copy] = [place('key.murmur'), place('from-key')];
    const { bytes } = await backUp({ directory: store, file, keyOnly: true });
    assert.ok(bytes < 10_000, `${bytes} bytes`);
    const { peer, link, runId } = await restore({ file, directory: copy });
    const original = openStore({ directory: store, readOnly: true });
    const found = parseRunLink(link ?? '');
    assert.equal(found.runId, runId);
    assert.deepEqual(found.secret, original.runSecret);
    original.close();
    const restored = openStore({ directory: copy });
    assert.equal(restored.identity.peer, peer);
    assert.deepEqual((await policyOf(copy)).policy?.values, { ways: ['backup'] });
    assert.equal(restored.isRestored, true);
    restored.close();
  });

  test('restore refuses whatever was cut or altered, and leaves nothing behind', async () => {
    const [file, broken, copy] = [place('good.murmur'), place('broken.murmur'), place('some/where')];
    await backUp({ directory: store, file });
    const bytes = readFileSync(file);
    const refuses = async (changed: Uint8Array): Promise<void> => {
      writeFileSync(broken, changed);
      await assert.rejects(restore({ file: broken, directory: copy }), { code: 'bad-file' });
      assert.ok(!existsSync(place('some')));
    };
    const position = fc.nat(bytes.length - 1);
    await fc.assert(
      fc.property(position, async (length) => refuses(bytes.subarray(0, length))),
      { numRuns: 20 },
    );
    await fc.assert(
      fc.property(position, fc.integer({ min: 1, max: 255 }), async (at, change) => {
        const altered = Buffer.from(bytes);
        altered[at] = (altered[at] as number) ^ change;
        await refuses(altered);
      }),
      { numRuns: 40 },
    );
    await refuses(Buffer.concat([bytes, Uint8Array.of(0)]));
    await refuses(new TextEncoder().encode('no backup at all'));
    await refuses(new Uint8Array(100_000));
    const ended = restore({ file, directory: copy, signal: AbortSignal.abort() });
    await assert.rejects(ended, { name: 'AbortError' });
    assert.ok(!existsSync(place('some')));
  });

  test('restore takes an empty folder, and none in which something is', async () => {
    const [file, copy] = [place('again.murmur'), place('mount')];
    await backUp({ directory: store, file });
    mkdirSync(join(copy, 'lost+found'), { recursive: true });
    await restore({ file, directory: copy });
    await assert.rejects(restore({ file, directory: copy }), { code: 'store-exists' });
    await assert.rejects(restore({ file, directory: file }), { code: 'store-exists' });
    assert.ok(existsSync(join(copy, 'key')));
  });

  test('backUp replaces an earlier backup only when told to, and an end leaves that as it was', async () => {
    const file = place('earlier.murmur');
    await backUp({ directory: store, file });
    const earlier = readFileSync(file);
    await assert.rejects(backUp({ directory: store, file }), { code: 'store-exists' });
    const ending = new AbortController();
    const ended = backUp({ directory: store, file, replaces: true, signal: ending.signal });
    ending.abort();
    await assert.rejects(ended, { name: 'AbortError' });
    assert.deepEqual(readFileSync(file), earlier);
    assert.deepEqual(
      readdirSync(directory).filter((name) => name.startsWith('earlier')),
      ['earlier.murmur'],
    );
    chmodSync(file, 0o644);
    await backUp({ directory: store, file, replaces: true });
    assert.equal(statSync(file).mode & 0o777, 0o600);
    await assert.rejects(backUp({ directory: store, file: directory, replaces: true }), {
      code: 'store-exists',
    });
  });

  test('backUp replaces nothing that somebody could miss, and leaves it as it was', async () => {
    const [file, key, foreign] = [place('kept.murmur'), place('kept.key'), place('foreign')];
    const refuses = async (path: string, message: RegExp, keyOnly = false): Promise<void> => {
      const before = readFileSync(path);
      const refused = backUp({ directory: store, file: path, keyOnly, replaces: true });
      await assert.rejects(refused, { code: 'store-exists', message });
      assert.deepEqual(readFileSync(path), before);
    };
    for (const text of ['', 'texts to train on', 'many texts\n'.repeat(10_000)]) {
      writeFileSync(file, text);
      await refuses(file, /it is not a murmur backup.* Choose another name/);
    }
    rmSync(file);
    const model = textModel({ context: 32, width: 32, layers: 1, heads: 2 });
    await found({ directory: foreign, name: 'another model', model, batch: 2 });
    await backUp({ directory: foreign, file });
    await refuses(file, /it is a backup of another peer/);
    rmSync(file);

    await backUp({ directory: store, file });
    await refuses(file, /it is a full backup, and the new one contains only the key/, true);
    await backUp({ directory: store, file: key, keyOnly: true });
    await backUp({ directory: store, file: key, keyOnly: true, replaces: true });
    const {
      bytes: _,
      isOnlyMember: __,
      ...facts
    } = await backUp({ directory: store, file: key, replaces: true });
    assert.equal(facts.kind, 'whole');

    const told = (changed: object): Buffer => {
      const text = Buffer.from(JSON.stringify({ format: 1, ...facts, ...changed }));
      const header = tarHeader({ name: 'murmur-backup.json', size: text.length, seconds: 0 });
      return Buffer.concat([header, text, Buffer.alloc(1_024)]);
    };
    writeFileSync(file, told({ runId: 'another', run: 'old run' }));
    await refuses(file, /it is a backup of another run, old run/);
    writeFileSync(file, told({ round: 7 }));
    await refuses(file, /it is a backup of round 7, and this data directory is only at round 0/);
  });

  test('backUp makes no folder: that of a disk may be missing because the disk is', async () => {
    const file = place('disk/backups/peer.murmur');
    await assert.rejects(backUp({ directory: store, file }), {
      code: 'no-folder',
      message: new RegExp(`the folder ${place('disk')} does not exist\\. `),
    });
    assert.ok(!existsSync(place('disk')));
  });

  test('backUp and restore tell of the only member of a run, whose model no other one has', async () => {
    const [file, copy] = [place('alone.murmur'), place('alone')];
    assert.equal((await backUp({ directory: store, file, keyOnly: true })).isOnlyMember, true);
    await backUp({ directory: store, file, replaces: true });
    assert.equal((await restore({ file, directory: copy })).isOnlyMember, true);
  });
});
