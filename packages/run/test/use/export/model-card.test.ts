import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Cid, PeerId } from '@murmuration/base';
import { inMarkdown } from '../../../src/use/export/markdown.ts';
import { type CardInit, modelCard } from '../../../src/use/export/model-card.ts';
import type { RunFacts } from '../../../src/use/export/run-facts.ts';

const init: CardInit = {
  kind: 'transformers',
  storage: 'float32',
  origin: undefined,
  facts: {
    name: 'our model',
    runId: 'bafkreid46qa2l3e7axaqgiyrpzbyykqg6zmzze5lpqfzybmngynh6o35e4' as Cid,
    round: 12,
    rounds: 100,
    stateRoot: 'ab'.repeat(32),
    from: 1,
    peers: 3,
    tokens: 12_345,
    unit: 'tokens',
    loss: Math.LN2,
    heldOut: { round: 10, loss: 2 * Math.LN2 },
  },
};

test('modelCard says what was trained, by how many, and how to check it', () => {
  const card = modelCard(init);
  assert.match(
    card,
    /^---\nlibrary_name: transformers\npipeline_tag: text-generation\ntags:\n- murmuration\n---\n/,
  );
  for (const fact of [
    /^# our model$/m,
    /trained by 3 peers/,
    /12 of 100/,
    /12,345/,
    /1\.000 bits per byte/,
    /2\.000 bits per byte after round 10, /,
  ])
    assert.match(card, fact);
  assert.ok(card.includes(init.facts.stateRoot as string));
  assert.match(card, /murmur log --from 12 --to 12 .*root abababababababab$/m);
});

test('modelCard says what the work of a run promises, and leaves out losses that nobody tells', () => {
  const asked = { epsilon: 8, delta: 1e-6, unit: '<b>|patient' };
  const facts = { ...init.facts, loss: undefined, heldOut: undefined };
  const card = modelCard({ ...init, facts: { ...facts, privacy: asked } });
  assert.match(
    card,
    /^\| differential privacy \| ε ≤ 8, δ ≤ 1e-6 per \\<b\\>\\\|patient in a peer's data, as declared by the peers \|$/m,
  );
  assert.doesNotMatch(card, /bits per byte/);
  assert.doesNotMatch(modelCard({ ...init, facts }), /\| differential privacy/);
});

test('modelCard has the licence, languages and name of the model that it began with', () => {
  const origin = {
    name: 'SmolLM2',
    repository: 'HuggingFaceTB/SmolLM2-135M',
    license: 'apache-2.0',
    languages: ['en', 'no'],
  };
  const card = modelCard({ ...init, kind: 'peft', origin });
  const head = card.slice(0, card.indexOf('\n---\n'));
  for (const line of ['- "en"', '- "no"', 'license: "apache-2.0"', `base_model: "${origin.repository}"`])
    assert.ok(head.split('\n').includes(line), line);
  assert.match(head, /^base_model_relation: "adapter"$/m);
  assert.ok(card.includes(`from_pretrained('${origin.repository}')`));
});

test('texts of people stay texts', () => {
  const evil = '[x](javascript:1) <script> ![](http://a.b) `c` |\n---\n# Title\u2028\u202e&amp; @all www.a.b';
  assert.equal(
    inMarkdown(evil),
    '\\[x\\](javascript:1) \\<script\\> \\!\\[\\](http\\://a.b) \\`c\\` \\| --- \\# Title \\&amp; \\@all www\\.a.b',
  );
  const origin = {
    name: evil,
    repository: `a/b'); import os #`,
    license: 'x"\n---\nmore: 1\u0085',
    languages: ['a: b'],
  };
  const card = modelCard({ ...init, facts: { ...init.facts, name: evil }, origin });
  const [, head = '', ...rest] = card.split(/^---$/m);
  assert.equal(rest.length, 1);
  assert.match(head, /^license: "x\\"\\n---\\nmore: 1\\u0085"$/m);
  assert.ok(!card.includes('import os'));
});

test('modelCard says how good a state is, and whether founders answer for it', () => {
  const limit = { atLeast: 950_000 };
  const results = [
    { name: '<b>rhymes</b>', kind: 'choices', value: 625_000, isBeyond: false },
    { name: 'harm', kind: 'prompts', value: 900_000, limit, isBeyond: true },
  ] as const;
  const cardOf = (evaluation: RunFacts['evaluation']): string =>
    modelCard({ ...init, facts: { ...init.facts, evaluation } });
  const evaluated = { round: 10, results };
  const other = cardOf({ evaluated, release: null, newestRelease: null });
  assert.match(other, /This round was not evaluated\. Members of the run evaluated round 10:/);
  assert.match(other, /^\| \\<b\\>rhymes\\<\/b\\> \| 62\.5 % correct \| {2}\|$/m);
  assert.match(other, /^\| harm \| 90\.0 % good replies \| at least 95\.0 %, \*\*missed\*\* \|$/m);
  assert.match(other, /This is not a release/);
  const founder = 'bob' as PeerId;
  const signer = { founder, reviewed: 'a [link](x)', note: '', timeMs: Date.UTC(2026, 1, 3) };
  const release = { round: 12, results, signers: [signer], needed: 1, isValid: true, isAgreed: true };
  const released = cardOf({ evaluated: { round: 12, results }, release, newestRelease: 12 });
  assert.match(released, /Members evaluated this model/);
  assert.match(released, /^- `bob`, 2026-02-03, reviewed the results: “a \\\[link\\\]\(x\)”$/m);
  assert.match(
    cardOf({ evaluated: null, release: null, newestRelease: null }),
    /The model was not evaluated at or before this round/,
  );
  assert.doesNotMatch(cardOf(undefined), /Evaluations|release/);
});

test('modelCard lists the classes by index, as text', () => {
  const card = modelCard({ ...init, facts: { ...init.facts, classes: ['benign', 'a|<b>'] } });
  assert.ok(card.includes('| classes | 0: benign, 1: a\\|\\<b\\> |'));
});

test('modelCard denies quoting only if the run required differential privacy', () => {
  const cardOf = (facts: Partial<RunFacts>) => modelCard({ ...init, facts: { ...init.facts, ...facts } });
  assert.match(cardOf({ memorized: true }), /was trained to quote/);
  assert.match(cardOf({ memorized: false }), /may quote.*chose not to/);
  assert.match(cardOf({}), /may quote its training text\.\*\* The run does not record/);
  assert.match(cardOf({ privacy: { epsilon: 8, delta: 1e-6 } }), /was not trained to quote/);
  assert.doesNotMatch(cardOf({ round: 0 }) + modelCard({ ...init, classifies: 'text' }), /quote/);
});
