/** The whole life of a model with parts, by the command line. Each step and test builds on those before it. */

import assert from 'node:assert/strict';
import { type ChildProcess, execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { createRandom } from '@murmuration/base';
import { Catalog, findPart, savedKeeperOptions } from '@murmuration/peer';
import { exitOf, isKind, lineOf, runMurmur, startMurmur } from '../packages/cli/test/murmur-process.ts';
import { writeTinyChatModel } from './tiny-chat-model.ts';
import { askWithoutClosing } from './unclosed-chat.ts';
import { until } from './until.ts';
import { inWorld } from './world/world.ts';

const folder = mkdtempSync(join(tmpdir(), 'murmuration-parts-'));
const at = (name: string) => join(folder, name);
const running = new Map<string, ChildProcess & { exit: Promise<unknown> }>();
after(async () => {
  await Promise.all([...running.keys()].map((name) => kill(name)));
  rmSync(folder, { recursive: true, force: true });
});

/** Two languages without a common word. */
const words = { birds: 'wren swift heron crane robin finch', trees: 'oak elm ash birch cedar maple' };
for (const [name, all] of Object.entries(words)) {
  const [random, list] = [createRandom(name), all.split(' ')];
  const line = () => Array.from({ length: 12 }, () => list[random.below(list.length)]).join(' ');
  for (const use of ['own', 'more', 'test'])
    writeFileSync(at(`${name}-${use}.txt`), Array.from({ length: 200 }, line).join('\n'));
}
await writeTinyChatModel(at('tiny'), Object.values(words).join(' '));

const local = ['--no-mdns', '--listen', '/ip4/127.0.0.1/tcp/0', '--json'];
const peer = [...local, '--on-battery', '--no-until-end', '--threads', '1'];
const settings = (name: string) => ['--name', name, '--data', at(`${name}-own.txt`), '--rounds', '10'];
const sizes = '--parts 60% --width 32 --layers 1 --heads 2 --context 32'.split(' ');
const hasBoth = ({ parts }) => parts.filter(({ isHere }) => isHere).length === 2;
const links: Record<string, string> = {};
const steps: [string, () => Promise<void>][] = [];
const step = (...named: (typeof steps)[number]) => steps.push(named);

function start(name: string, ...args: string[]) {
  const child = startMurmur([...args, '--store', at(name)]);
  const exit = exitOf(child).then(({ stderr }) => Promise.reject(new Error(`${name} ended: ${stderr}`)));
  running.set(name, Object.assign(child, { exit: exit.catch(() => undefined) }));
  return (accepts: string | ((line) => boolean)) =>
    Promise.race([lineOf(child, typeof accepts === 'string' ? isKind(accepts) : accepts), exit]);
}

async function kill(name: string, signal: NodeJS.Signals = 'SIGKILL') {
  const child = running.get(name);
  running.delete(name);
  child.kill(signal);
  await child.exit;
}

async function murmur(store: string, ...args: string[]) {
  const exit = await runMurmur(...args, '--store', at(store));
  assert.equal(exit.code, 0, exit.stderr);
  return exit;
}

const json = async (store: string, ...args: string[]) =>
  (await murmur(store, ...args, '--json')).stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));

async function refused(store: string, message: RegExp, ...args: string[]) {
  const { code, stderr } = await runMurmur(...args, '--store', at(store));
  assert.ok(code === 1 || code === 2, `exit code ${code}: ${stderr}`);
  assert.match(stderr, message);
}

function weightsIn(store: string, part: string) {
  const catalog = Catalog.open(at(store));
  try {
    return catalog.weightsPath(findPart(catalog, part).state);
  } catch {
    return undefined;
  } finally {
    catalog?.close();
  }
}

step('two peers train one part, and a third founds another by the link of the model', async () => {
  const birds = start(
    'birds',
    'part',
    'found',
    at('tiny'),
    ...settings('birds'),
    '--min-peers',
    '2',
    ...peer,
  );
  const ended = birds('ended');
  const [model, part] = await Promise.all([birds('model-link'), birds('link')]);
  Object.assign(links, { model: model.link, birds: part.link });
  const friend = start('friend', 'join', links.birds, '--data', at('birds-more.txt'), ...peer);
  const trees = start('trees', 'part', 'found', links.model, ...settings('trees'), ...peer);
  const [ours, theirs] = await Promise.all([ended, friend('ended'), trees('ended')]);
  assert.equal(ours.stateRoot, theirs.stateRoot);
  const [{ parts, keepersOnline }] = await json('friend', 'part', 'list');
  assert.deepEqual([parts, keepersOnline], [[], 2], 'nothing is offered unasked');
});

step('founders offer their parts, and a keeper stores them', async () => {
  const keeper = start('keeper', 'part', 'keep', links.model, ...local, '--nickname', 'Library');
  const kept = keeper(hasBoth);
  await refused('friend', /Only a founder of birds/, 'part', 'offer');
  await refused('birds', /Nothing to withdraw/, 'part', 'withdraw');
  for (const name of ['birds', 'trees']) assert.equal((await json(name, 'part', 'offer'))[0].state.round, 10);
  links.keeper = (await kept).link;
  await until("the part's other peer has it", () => weightsIn('friend', 'birds') !== undefined);
  assert.match((await murmur('birds', 'sent')).stdout, /offer/);
});

step(
  'a newcomer gets a part from the keeper when all its peers are dead, and the part that fits answers',
  async () => {
    await Promise.all([kill('birds'), kill('friend')]);
    const [listed] = await json('new', 'part', 'list', links.keeper, '--no-mdns', '--edition', at('edition'));
    assert.deepEqual(
      listed.parts.map(({ name, isHere }) => [name, isHere]),
      [
        ['birds', false],
        ['trees', false],
      ],
    );
    assert.deepEqual(
      listed.parts[0].keepers.map(({ nickname }) => nickname),
      ['Library'],
    );
    assert.equal(
      (await json('nowhere', 'verify', '--proof', at('edition'), '--from', links.model))[0].edition,
      listed.edition,
    );

    await murmur('new', 'chat', '--part', 'trees', '--once', words.birds);
    assert.deepEqual([Boolean(weightsIn('new', 'trees')), weightsIn('new', 'birds')], [true, undefined]);
    const texts = ['--data', at('birds-test.txt'), '--data', at('trees-test.txt')];
    const [{ losses }] = await json('new', 'part', 'list', '--no-mdns', ...texts);
    assert.ok(
      losses.birds[0] < 0.9 * losses.trunk[0] && losses.trees[1] < 0.9 * losses.trunk[1],
      JSON.stringify(losses),
    );
    assert.deepEqual(
      (await json('new', 'eval', ...texts)).map(({ modelPart }) => modelPart),
      ['birds', 'trees'],
    );
    for (const store of ['new', 'trees'])
      assert.match((await murmur(store, 'chat', '--once', words.birds)).stderr, /part birds, round 10/);
    await refused(
      'new',
      /No part "fish" is offered\. Choose from: birds, trees, trunk/,
      'chat',
      '--part',
      'fish',
    );
  },
);

step(
  'a path exports as the same dense model everywhere, also after a byte was changed on the disk',
  async () => {
    const file = weightsIn('new', 'birds');
    const bytes = readFileSync(file);
    writeFileSync(file, bytes.with(100, bytes[100] ^ 1));
    await murmur('new', 'export', at('theirs'), '--part', 'birds');
    await murmur('birds', 'export', at('ours'));
    assert.deepEqual(
      readFileSync(at('theirs/model.safetensors')),
      readFileSync(at('ours/model.safetensors')),
    );
    assert.equal(JSON.parse(readFileSync(at('ours/config.json'), 'utf8')).intermediate_size, 64 + 32);
    const lossOf = async (...model: string[]) =>
      (await json('new', 'eval', '--data', at('birds-test.txt'), ...model))[0].loss;
    assert.ok(Math.abs((await lossOf('--model', at('ours'))) / (await lossOf('--part', 'birds')) - 1) < 0.01);
    await murmur('new', 'export', at('trunk'), '--part', 'trunk');
    const [{ trunkId }] = await json('new', 'part', 'list', '--no-mdns');
    for (const file of ['ours', 'trunk'].flatMap((name) => [`${name}/README.md`, `${name}/murmuration.json`]))
      assert.ok(!readFileSync(at(file), 'utf8').includes(trunkId), `${file} admits its readers to the model`);
    await refused('new', /Pass --part/, 'export', at('all'));
    await refused(
      'new',
      /Cannot export a part as LoRA adapters/,
      'export',
      at('lora'),
      '--adapter',
      '--part',
      'birds',
    );
  },
);

step(
  'a withdrawal by key and link deletes the part everywhere, and leaves the other path the same to the bit',
  async () => {
    await refused('new', /Nothing to withdraw/, 'part', 'withdraw', '--no-mdns');
    await murmur('trees', 'backup', at('key.murmur'), '--key-only');
    await murmur('key', 'restore', at('key.murmur'));
    const [{ informed }] = await json('key', 'part', 'withdraw', links.keeper, '--no-mdns');
    assert.equal(informed, 1);
    await until('the keeper has deleted it', () => weightsIn('keeper', 'trees') === undefined);
    await refused('new', /The part trees was withdrawn/, 'export', at('gone'), '--part', 'trees');
    await murmur('new', 'export', at('after'), '--part', 'birds');
    assert.deepEqual(
      readFileSync(at('after/model.safetensors')),
      readFileSync(at('theirs/model.safetensors')),
    );
  },
);

step('wrong links, names and policies are refused, and leave nothing behind', async () => {
  const data = ['--data', at('trees-more.txt'), '--no-mdns'];
  await refused('x', /link of a model with parts/, 'join', links.model, ...data);
  await refused('x', /link of a run or of one part/, 'part', 'found', links.birds, '--name', 'x', ...data);
  await refused('x', /has or had a part birds/, 'part', 'found', links.keeper, '--name', 'birds', ...data);
  await refused('x', /does not have a model with parts/, 'part', 'list');
  assert.equal(existsSync(at('x')), false);
  writeFileSync(at('birds/policy.toml'), 'ways = ["train"]\n');
  await refused('birds', /"export" is not allowed/, 'part', 'offer');
});

step('a keeper remembers its parts and its disk limit, and skips a withdrawn name', async () => {
  const keep = (...args: string[]) => start('small', 'part', 'keep', links.keeper, ...local, ...args);
  const hasBirds = ({ parts }) => parts.some(({ isHere }) => isHere);
  await keep('--part', 'trees', '--disk', '200MB')('edition');
  await kill('small');
  await keep()('edition');
  await kill('small');
  const catalog = Catalog.open(at('small'));
  assert.equal(savedKeeperOptions(catalog).kept.length, 1);
  catalog.close();

  writeFileSync(at('small/filler'), '');
  truncateSync(at('small/filler'), 200e6);
  const kept = keep('--all')(hasBirds);
  let warnings = '';
  running.get('small').stderr.on('data', (text) => {
    warnings += text;
  });
  await until('it is full', () => warnings.includes('no room'));
  assert.equal(weightsIn('small', 'birds'), undefined);
  await murmur('small', 'limits', '--disk', '1GB');
  await kept;
  await kill('small');
});

step(
  'a part that was trained on conversations is chosen by a question, and can offer its best round',
  async () => {
    const [random, list] = [createRandom('chats'), words.birds.split(' ')];
    const unpredictable = () => Array.from({ length: 8 }, () => list[random.below(list.length)]).join(' ');
    const chatOf = () => [
      { role: 'user', content: words.trees },
      { role: 'assistant', content: unpredictable() },
    ];
    writeFileSync(
      at('chats.jsonl'),
      Array.from({ length: 24 }, () => JSON.stringify({ messages: chatOf() })).join('\n'),
    );
    const found = ['part', 'found', links.keeper, '--name', 'talk', '--data', at('chats.jsonl')];
    // Overfitting shows only on a validation split, which study material does not have.
    const overfitting = ['--memorize', '--replay', '0', '--rounds', '30', '--steps', '12'];
    await start('talk', ...found, ...overfitting, ...peer)('ended');
    const { stderr } = await murmur('talk', 'chat', '--once', words.trees);
    assert.match(stderr, /part talk/);
    const { stdout: shown } = await murmur('talk', 'data', 'show', at('chats.jsonl'));
    assert.match(shown, /»[^«]*oak/, 'the question is marked as learned');
    const [newest] = await json('talk', 'part', 'offer');
    const [chosen] = await json('talk', 'part', 'offer', '--best');
    const [{ best }] = await json('talk', 'best');
    assert.deepEqual([newest.state.round, newest.better.round], [30, best.round]);
    assert.deepEqual([chosen.state.round, chosen.better], [best.round, undefined]);
    assert.deepEqual([newest.isFirst, chosen.isFirst], [true, false]);
    await murmur('talk', 'part', 'withdraw');
    await kill('talk');
  },
);

step('a part with differential privacy offers no validation loss', async () => {
  const privacy = ['--privacy', 'epsilon=8,delta=1e-5', '--rounds', '2', '--context', '16'];
  const rows = readFileSync(at('trees-more.txt'), 'utf8').split('\n');
  writeFileSync(at('records.jsonl'), rows.map((text) => JSON.stringify({ text })).join('\n'));
  const found = ['part', 'found', links.keeper, '--name', 'private', '--data', at('records.jsonl')];
  await start('private', ...found, ...privacy, ...peer)('ended');
  await refused('private', /Cannot use the best round/, 'part', 'offer', '--best');
  const [{ state }] = await json('private', 'part', 'offer');
  assert.deepEqual([state.round, state.bitsPerByte], [2, undefined]);
  assert.ok((await json('new', 'part', 'list', '--no-mdns'))[0].parts[0].bitsPerByte > 0);
  await Promise.all([kill('private'), kill('trees')]);
});

step('two peers train a trunk beside their own parts, and then make a model of them', async () => {
  const data = (name: string) => ['--data', at(`${name}-own.txt`)];
  const first = start(
    'run-birds',
    'train',
    ...sizes,
    '--rounds',
    '20',
    '--min-peers',
    '2',
    ...data('birds'),
    ...peer,
  );
  const ended = first('ended');
  const second = start('run-trees', 'join', (await first('link')).link, ...data('trees'), ...peer);
  assert.equal((await second('ended')).stateRoot, (await ended).stateRoot);

  const found = (name: string, ...link: string[]) =>
    start(
      `own-${name}`,
      'part',
      'found',
      ...link,
      '--from',
      at(`run-${name}`),
      '--name',
      name,
      ...data(name),
      '--rounds',
      '1',
      ...peer,
    );
  const birds = found('birds');
  const birdsEnded = birds('ended');
  await found('trees', (await birds('model-link')).link)('ended');
  await birdsEnded;
  await murmur('own-trees', 'part', 'offer');
  const texts = ['--data', at('birds-test.txt'), '--data', at('trees-test.txt')];
  const [{ losses }] = await json('own-birds', 'part', 'list', ...texts);
  assert.ok(
    losses.birds[0] < 0.8 * losses.trees[0] && losses.trees[1] < 0.8 * losses.birds[1],
    JSON.stringify(losses),
  );
  const [before] = await json('run-trees', 'eval', '--data', at('trees-test.txt'));
  assert.ok(
    Math.abs(losses.trees[1] / before.bitsPerByte - 1) < 0.05,
    'the part begins where the local one ended',
  );

  const elsewhere = ['part', 'found', links.keeper, '--name', 'y', ...data('birds'), '--no-mdns'];
  await refused('y', /was not trained by the run in/, ...elsewhere, '--from', at('run-birds'));
  await refused('y', /was not created with --parts/, ...elsewhere, '--from', at('birds'));
  await Promise.all([...running.keys()].map((name) => kill(name)));
});

step('with differential privacy a local part leaves only as a part, after its run', async () => {
  writeFileSync(
    at('cohort.jsonl'),
    Array.from({ length: 200 }, (_, at) => JSON.stringify({ text: `record ${at} of a cohort` })).join('\n'),
  );
  const data = (epsilon: number) => [
    '--data',
    at('cohort.jsonl'),
    '--privacy',
    `epsilon=${epsilon},delta=1e-5`,
    '--rounds',
    '2',
  ];
  await start('run-private', 'train', ...sizes, '--steps', '2', ...data(7), ...peer)('ended');
  await refused('run-private', /Found a part from it/, 'export', at('leak'));
  const found = ['part', 'found', '--from', at('run-private'), '--name', 'cohort', ...data(8)];
  await refused('own-private', /Let its peer finish the run, and stop it/, ...found, '--no-mdns');
  await kill('run-private', 'SIGINT');
  await start('own-private', ...found, ...peer)('certified');
  assert.ok((await json('own-private', 'part', 'offer'))[0].state);
  const [{ status }] = await json('own-private', 'status');
  assert.ok(
    status.status.privacy.spent > 7 && status.status.privacy.spent <= 8,
    JSON.stringify(status.status.privacy),
  );
});

test('in a simulated world', (t) =>
  inWorld(
    async () => {
      for (const [name, body] of steps) await t.test(name, body);
      running.clear();
    },
    { gradientMs: 10 },
  ));

test('a keeper gets the parts of two real peers', async () => {
  const birds = start('real-birds', 'part', 'found', at('tiny'), ...settings('birds'), ...peer);
  const ended = birds('ended');
  const { link } = await birds('model-link');
  await Promise.all([
    ended,
    start('real-trees', 'part', 'found', link, ...settings('trees'), ...peer)('ended'),
  ]);
  const kept = start('real-keeper', 'part', 'keep', link, ...local)(hasBoth);
  for (const name of ['real-birds', 'real-trees']) await murmur(name, 'part', 'offer');
  links.keeper = (await kept).link;
  await Promise.all([kill('real-birds'), kill('real-trees')]);
});

test('a program that chats downloads the parts that it needs, and exits without closing', async () => {
  await murmur('program', 'part', 'list', links.keeper, '--no-mdns');
  const place = { directory: at('program'), threads: 1 };
  const named = await askWithoutClosing({ ...place, part: 'trunk' }, words.birds, { part: 'trees' });
  assert.deepEqual([named.part, weightsIn('program', 'birds')], ['trees', undefined]);
  assert.equal((await askWithoutClosing(place, words.birds)).part, 'birds');
});

test('serve lists the parts as models, and names the one that answered', async () => {
  const { url } = await start('program', 'serve', '--listen', '0', '--json')('listening');
  const { data } = await (await fetch(`${url}/models`)).json();
  assert.deepEqual(
    data.map(({ id }) => id),
    ['tiny', 'tiny:birds', 'tiny:trees', 'tiny:trunk'],
  );
  const ask = async (model: string, content: string) => {
    const body = JSON.stringify({ model, messages: [{ role: 'user', content }], max_tokens: 2 });
    const answer = await (await fetch(`${url}/chat/completions`, { method: 'POST', body })).json();
    return answer.model ?? answer.error.code;
  };
  assert.deepEqual(
    await Promise.all([
      ask('tiny', words.trees),
      ask('tiny', words.birds),
      ask('tiny:trees', words.birds),
      ask('tiny:fish', 'oak'),
    ]),
    ['tiny:trees@round-10', 'tiny:birds@round-10', 'tiny:trees@round-10', 'model_not_found'],
  );
  await kill('program');
});

test('a keeper has a status, and listens where it was told to at an earlier start', async () => {
  await murmur('real-keeper', 'status', '--alive');
  await kill('real-keeper');
  await refused('real-keeper', /^$/, 'status', '--alive');
  await start('real-keeper', 'part', 'keep', '--json')('edition');
  const sockets = execFileSync('ss', ['-Htlnp'], { encoding: 'utf8' })
    .split('\n')
    .filter((line) => line.includes(`pid=${running.get('real-keeper').pid},`));
  assert.deepEqual(
    sockets.map((line) => line.split(/\s+/)[3].replace(/:\d+$/, '')),
    ['127.0.0.1'],
  );
});
