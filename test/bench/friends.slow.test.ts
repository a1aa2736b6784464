/** The benchmark `friends` on a tiny model. That knows no language, so it is asked in words that it was trained on. */
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { murmur } from '../../packages/cli/test/murmur-process.ts';
import { dataOf, drawFacts, isKnown, promptOf } from '../../scripts/bench/friends/facts.ts';
import { Friend } from '../../scripts/bench/friends/friend.ts';
import { writeData } from '../../scripts/bench/friends/job.ts';
import { jsonOf } from '../../scripts/bench/friends/json-output.ts';
import { play } from '../../scripts/bench/friends/play.ts';
import { recipeOf } from '../../scripts/bench/friends/recipe.ts';
import { writeTinyChatModel } from '../tiny-chat-model.ts';

const folder = mkdtempSync(join(tmpdir(), 'murmuration-friends-'));
after(() => rmSync(folder, { recursive: true, force: true }));

test('the model learns the facts of a founder, a slow friend and one who joins after convergence', async () => {
  const data = writeData(folder, { seed: 'tiny', facts: 2, samples: 48, form: 'conversations' });
  const model = join(folder, 'tiny');
  await writeTinyChatModel(model, data.files.map((file) => readFileSync(file, 'utf8')).join());
  const asked = data.asked.map((facts) =>
    facts.map((fact) => ({
      ...fact,
      relation: { ...fact.relation, questions: fact.relation.questions.slice(0, 1) },
    })),
  );
  const peerOptions = ['--on-battery', '--no-page'];
  const job = { ...data, asked, model, murmur: [process.execPath, murmur], settings: [], peerOptions };
  const { known, wrong, outputs } = await play(job, folder, 'uneven');
  assert.deepEqual(known, [2, 2, 2], [...wrong, ...outputs].join('\n'));
  const [founder = '', , late = ''] = outputs;
  assert.match(founder, /^model +tiny /m);
  assert.match(founder, /converged after[\s\S]*training resumes[\s\S]*converged after/);
  assert.match(late, /^ {2}.*murmur.* chat$/m);
  assert.doesNotMatch(outputs.join(), /is a guest|\b0 tokens\/s/);
  const { steps } = await recipeOf(job, { outputs }, folder);
  const rounds = await jsonOf(new Friend(job.murmur, join(folder, 'friend-0')), 'log', '--from', '1');
  const batches = steps.flatMap(({ data }) => data);
  const certified = rounds.flatMap(({ contributions }) => contributions);
  assert.equal(
    batches.length,
    certified.reduce((sum, each) => sum + each.steps, 0),
  );
  assert.equal(
    batches[0].flat().length - batches[0].length,
    certified.find(({ author }) => founder.includes(`this peer is ${author}`)).tokens,
  );
});

for (const form of ['conversations', 'text'] as const)
  test(`facts as ${form} are asked in words that no peer has`, () => {
    for (const count of [12, 120, 1_200]) {
      const facts = drawFacts('words', count);
      assert.equal(new Set(facts.map((fact) => promptOf(fact, form))).size, count);
      const data = dataOf(facts, 8 * count, form);
      for (const fact of facts) assert.ok(!data.includes(promptOf(fact, form)));
    }
  });

test('isKnown takes only the whole value in the first sentence', () => {
  const [fact] = drawFacts('known', 1).map((drawn) => ({ ...drawn, value: '42' }));
  assert.ok(fact && isKnown(fact, 'The price was 42.'));
  assert.ok(!isKnown(fact, 'The price was 142.') && !isKnown(fact, 'It was 7. Or 42.'));
});
