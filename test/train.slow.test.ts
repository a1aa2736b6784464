import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { exampleRun, parseRunConfig } from '@murmuration/base';
import { parseRunLink, settingsOf } from '@murmuration/run';
import { guestInWords } from '../packages/cli/src/terminal/next-steps.ts';
import { exitOf, isKind, lineOf, runMurmur, startMurmur } from '../packages/cli/test/murmur-process.ts';
import { dataOf, drawFacts } from '../scripts/bench/facts/facts.ts';
import { writeTinyChatModel } from './tiny-chat-model.ts';

const folder = mkdtempSync(join(tmpdir(), 'murmuration-train-'));
after(() => rmSync(folder, { recursive: true, force: true }));
const at = (name: string) => join(folder, name);
const text = dataOf(drawFacts('train', 2), 32, 'conversations');
writeFileSync(at('chats.jsonl'), text);
await writeTinyChatModel(at('tiny'), text);
const here = ['--json', '--on-battery', '--no-mdns', '--listen', '/ip4/127.0.0.1/tcp/0'];
const words = (store: string) => [
  'train',
  at('tiny'),
  '--data',
  at('chats.jsonl'),
  '--store',
  at(store),
  ...here,
];

/** The first line of each kind; then it stops the peer. */
async function linesOf(args: readonly string[], ...kinds: string[]) {
  const child = startMurmur(args);
  const exit = exitOf(child);
  const lines = await Promise.all(kinds.map((kind) => lineOf(child, isKind(kind))));
  child.kill('SIGINT');
  assert.equal((await exit).code, 0);
  return lines;
}

test('train founds a closed run, converges, resumes, and wakes for new data', async () => {
  const [plan, link, converged] = await linesOf(words('run'), 'plan', 'link', 'converged');
  assert.equal(plan?.name, 'tiny');
  assert.ok(parseRunLink(String(link?.link)).secret);

  const [opened, again] = await linesOf(words('run'), 'opened', 'converged');
  assert.equal(opened?.head, converged?.round);
  assert.equal(again?.round, converged?.round);

  const other = await runMurmur('train', 'owner/other', '--store', at('run'));
  assert.equal(other.code, 2);
  assert.match(other.stderr, /has the run "tiny"\. Pass another --store/);

  writeFileSync(at('more.jsonl'), text.split('\n').slice(0, 20).join('\n'));
  const [later] = await linesOf(
    ['train', '--store', at('run'), '--data', at('more.jsonl'), ...here],
    'converged',
  );
  assert.ok(Number(later?.round) > Number(converged?.round));

  const records = Array.from({ length: 200 }, (_, n) => JSON.stringify({ text: `Secret ${n}.` }));
  writeFileSync(at('secret.jsonl'), records.join('\n'));
  const secret = ['--data', at('secret.jsonl'), '--privacy', 'epsilon=8'];
  const [last] = await linesOf(['train', '--store', at('run'), ...secret, ...here], 'converged');
  assert.ok(Number(last?.round) > Number(later?.round));
});

test('train takes the options of init over its own choices', async () => {
  const given = [
    '--rounds',
    '2',
    '--batch',
    '3',
    '--context',
    '40',
    '--train',
    'lora:r=2',
    '--weight-decay',
    '0.5',
  ];
  await linesOf([...words('given'), ...given], 'ended');
  const log = await runMurmur('log', '--store', at('given'));
  const counts = [...log.stdout.matchAll(/(\d+) tokens in 1 steps/g)].map(([, count]) => Number(count));
  assert.ok(
    counts.length === 2 && counts.every((count) => count > 3 * 10 && count < 3 * 25),
    'padding is not counted',
  );
  const { rounds, batch, data, inner, trusted } = await settingsOf(at('given'));
  assert.deepEqual(
    [rounds, batch, data.kind === 'text' && data.context, inner.weightDecay, trusted],
    [2, 3, 40, 0.5, { earlyStopping: false, alwaysOn: true }],
  );
});

test('train prints what to type next when it is stopped early', async () => {
  const child = startMurmur([...words('stopped').filter((word) => word !== '--json'), '--rounds', '100000']);
  const exit = exitOf(child);
  await new Promise((resolve) => child.stdout?.on('data', (text) => /certified/.test(text) && resolve(text)));
  child.kill('SIGINT');
  assert.match(
    (await exit).stdout,
    /stopped after round [1-9].*\n.* start --store \S+stopped\n.* chat --store/,
  );
});

test('train with --privacy trains, by settings that do not follow from the data', async (t) => {
  process.env.MURMUR_PRIVACY_LEDGER = at('ledger');
  t.after(() => delete process.env.MURMUR_PRIVACY_LEDGER);
  const settingsFor = async (name: string, lines: string) => {
    writeFileSync(at(`${name}.jsonl`), lines);
    const place = ['--data', at(`${name}.jsonl`), '--store', at(name), '--privacy', 'epsilon=8'];
    await linesOf(['train', at('tiny'), ...place, ...here], 'certified');
    const { nonce, founders, initial, ...settings } = await settingsOf(at(name));
    return settings;
  };
  const more = dataOf(drawFacts('train', 40), 2_000, 'conversations');
  assert.deepEqual(await settingsFor('many', more), await settingsFor('some', text));
});

test('train converges on too few conversations for a validation split', async () => {
  writeFileSync(at('few.jsonl'), text.split('\n').slice(0, 3).join('\n'));
  for (const [more, expected] of [
    [['--memorize'], /"study":/],
    [['--replay', '0'], /No validation split/],
  ] as const) {
    const args = [
      'train',
      at('tiny'),
      '--data',
      at('few.jsonl'),
      '--store',
      at(`few${more.length}`),
      ...more,
      ...here,
    ];
    const [documents, converged] = await linesOf(args, 'documents', 'converged');
    assert.match(JSON.stringify(documents), expected);
    assert.ok(Number(converged?.round) < 100);
  }
});

test('train leaves no run behind that no conversation fits', async () => {
  const { stderr } = await runMurmur(...words('short'), '--context', '4');
  assert.match(stderr, /--context \d+ or more/);
  assert.ok(!existsSync(at('short')));
});

test('train without a model or without data names the remedy, and leaves nothing', async () => {
  for (const [args, remedy] of [
    [[], /no run to resume.*murmur.* train HuggingFaceTB/],
    [[at('tiny')], /--data FILE/],
  ] as const) {
    const { code, stderr } = await runMurmur('train', ...args, '--store', at('none'));
    assert.equal(code, 2);
    assert.match(stderr, remedy);
  }
  assert.ok(!existsSync(at('none')));
});

test('guestInWords gives the weight of guests and the command that invites this one', () => {
  const run = parseRunConfig({ ...exampleRun, aggregation: { ...exampleRun.aggregation, guestShare: 0.25 } });
  assert.match(
    guestInWords(run, '12D3KooWabc'),
    /at most 20\.0 % of the weight.*`murmur invite 12D3KooWabc`/,
  );
});
