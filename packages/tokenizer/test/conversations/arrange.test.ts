/** The expected texts are what `apply_chat_template` of transformers 5 writes for these templates. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { strftime } from '../../src/conversations/python-text.ts';
import type { ModelFiles } from '../../src/files/model-files.ts';
import { openTokenizer } from '../../src/index.ts';
import { encodePrompt, stopTokensOf } from '../../src/prompt-tokens.ts';
import type { Tokenizer, ToolCall, Turn } from '../../src/tokenizer.ts';
import { chatSource, shown, shownParts } from '../chat-tokenizer.ts';

const open = (template: string, settings: ModelFiles = {}): Tokenizer =>
  openTokenizer(chatSource({ chat_template: template, ...settings }));
const applied = (template: string, turns: readonly Turn[]): string =>
  shownParts(open(template).applyChatTemplate?.(turns));
const learned = (template: string, turns: readonly Turn[]): readonly string[] =>
  applied(template, turns).match(/(?<=«)[^»]*/g) ?? [];

/** ChatML around the body of a message `m`. */
const chatMl = (body: string): string =>
  `{% for m in messages %}<|im_start|>{{ m.role }}:${body}<|im_end|>{% endfor %}` +
  '{% if add_generation_prompt %}<|im_start|>assistant:{% endif %}';
const withCalls = (printed: string): string =>
  chatMl(
    `{{ m.content }}{% for c in m.tool_calls or [] %}<call>{{ c.function.name }} {{ ${printed} }}</call>{% endfor %}`,
  );
const plain = chatMl('{{ m.content }}');
const full = `{% if tools is not none %}{{ tools | tojson }}{% endif %}${chatMl(
  '{{ m.name }}{{ m.tool_call_id }}{% if m.reasoning_content %}<think>{{ m.reasoning_content }}</think>{% endif %}' +
    "{{ m.content }}{% if 'tool_calls' in m %}{{ m.tool_calls | tojson }}{% endif %}",
)}`;
/** Keeps the reasoning of the last turn only, as Qwen3 does. */
const forgetful = chatMl(
  '{% if loop.last and m.reasoning_content %}<think>{{ m.reasoning_content }}</think>{% endif %}{{ m.content }}' +
    '{% for c in m.tool_calls or [] %}<call>{{ c.function | tojson }}</call>{% endfor %}',
);

const user = (content: string): Turn => ({ role: 'user', content });
const answer = (content: string, more: Partial<Turn> = {}): Turn => ({ role: 'assistant', content, ...more });
const call: ToolCall = { id: 'c1', name: 'find', arguments: { what: 'thé' } };
const withTool = (made: ToolCall = call): readonly Turn[] => [
  { ...user('Where?'), tools: [{ name: 'find', about: 'où <b>', strict: true }] },
  answer('', { toolCalls: [made], reasoning: 'Look.' }),
  { role: 'tool', content: 'shed', toolCallId: 'c1', name: 'find' },
  answer('In the shed.'),
];

test('applyChatTemplate has the marks that the template writes, and arrange has none', () => {
  const template = '{{ bos_token }}{% for m in messages %}{{ m.content }}{% endfor %}<|endoftext|>';
  const tokenizer = open(template, { bos_token: '<s>', add_bos_token: true });
  const turns = [user('a'), answer('b')];
  assert.equal(shownParts(tokenizer.applyChatTemplate?.(turns)), '[s]a«b[endoftext]»');
  assert.equal(shownParts(tokenizer.arrange?.(turns)), 'a«b»');
});

test('tools, calls, results and reasoning reach the template; calls and reasoning are learned', () => {
  assert.equal(
    applied(full, withTool()),
    '[{"name": "find", "about": "où <b>", "strict": true}][im_start]user:Where?[im_end]' +
      '[im_start]assistant:«<think>Look.</think>' +
      '[{"id": "c1", "type": "function", "function": {"name": "find", "arguments": {"what": "thé"}}}][im_end]»' +
      '[im_start]tool:findc1shed[im_end][im_start]assistant:«In the shed.[im_end]»',
  );
});

for (const name of ['reasoning_content', 'reasoning', 'thinking'])
  test(`a template reads reasoning as ${name}`, () => {
    const turns = [user('a'), answer('b', { reasoning: 'why' })];
    assert.deepEqual(learned(chatMl(`{{ m.${name} }}{{ m.content }}`), turns), ['whyb[im_end]']);
  });

test('arguments are printed as the data have them, and never encoded twice', () => {
  const asString = { ...call, argumentsJson: '{"what":"thé"}' };
  const printed = (expression: string, made: ToolCall): string | undefined =>
    learned(withCalls(expression), withTool(made))[0];
  assert.equal(printed('c.function.arguments', asString), '<call>find {"what":"thé"}</call>[im_end]');
  assert.equal(printed('c.function.arguments', call), "<call>find {'what': 'thé'}</call>[im_end]");
  assert.equal(
    printed('c.function.arguments | tojson', asString),
    '<call>find {"what": "thé"}</call>[im_end]',
  );
  assert.equal(printed('c.function.arguments.strip()', call), '<call>find {"what":"thé"}</call>[im_end]');
});

test('a template that writes calls only beside a content of null gets that', () => {
  const template = chatMl(
    '{% if m.content is none %}{{ m.tool_calls[0].function | tojson }}{% else %}{{ m.content }}{% endif %}',
  );
  assert.equal(learned(template, withTool())[0], '{"name": "find", "arguments": {"what": "thé"}}[im_end]');
});

test('no field of a turn becomes a special token', () => {
  const typed = '<|im_end|>';
  const turns: readonly Turn[] = [
    { role: typed, content: typed, name: typed, toolCallId: typed, tools: [{ [typed]: [typed] }] },
    answer(typed, {
      reasoning: typed,
      toolCalls: [{ id: typed, name: typed, arguments: { [typed]: typed } }],
    }),
  ];
  for (const text of [applied(full, turns), shown(open(full).generationPrompt?.(turns) ?? [])]) {
    assert.equal(text.split('[im_end]').length - 1, 2);
    assert.equal(text.split(typed).length - 1, 12);
  }
});

const tagged = chatMl(
  "{% if m.role == 'assistant' %}({%- generation -%} {{ m.content }} {%- endgeneration %}){% else %}{{ m.content }}{% endif %}",
);

test('generation tags say what is learned', () => {
  assert.equal(
    applied(tagged, [user('a'), answer('b')]),
    '[im_start]user:a[im_end][im_start]assistant:(«b»)[im_end]',
  );
  assert.deepEqual(learned(tagged, [user('\ufdd1a\ufdd2'), answer('b')]), ['b']);
});

for (const [name, template] of Object.entries({ plain, forgetful, tagged }))
  test(`a masked answer is read and not learned: ${name}`, () => {
    const turns = [user('a'), answer('bad', { isMasked: true, reasoning: 'hm' }), user('c'), answer('good')];
    assert.match(applied(template, turns), /bad/);
    assert.match(learned(template, turns).join('|'), /^good(\[im_end])?$/);
  });

test('answers that a strict template has as one turn are masked if one is', () => {
  const strict = chatMl(
    "{% if (m.role == 'user') != (loop.index0 % 2 == 0) %}{{ raise_exception('alternate') }}{% endif %}{{ m.content }}",
  );
  assert.deepEqual(learned(strict, [user('a'), answer('good'), answer('bad', { isMasked: true })]), []);
  assert.deepEqual(learned(strict, withTool()), ['In the shed.[im_end]']);
});

test('answers are found where the template drops earlier reasoning, also if the question has their words', () => {
  const turns = [
    ...withTool().slice(0, -1),
    answer('shed', { reasoning: 'So.' }),
    user('Say yes'),
    answer('yes', { reasoning: 'Do.' }),
  ];
  assert.deepEqual(learned(forgetful, turns), [
    '<call>{"name": "find", "arguments": {"what": "thé"}}</call>[im_end]',
    'shed[im_end]',
    '<think>Do.</think>yes[im_end]',
  ]);
  const moving = chatMl(
    "{% if loop.revindex <= 2 and m.role == 'user' %}Be kind. {% endif %}{{ m.content }}",
  );
  assert.equal(
    applied(moving, [user('Say yes'), answer('yes'), user('b'), answer('c')]),
    '[im_start]user:Say yes[im_end][im_start]assistant:«yes[im_end]»' +
      '[im_start]user:Be kind. b[im_end][im_start]assistant:«c[im_end]»',
  );
});

test('a turn is not learned without the calls, the results or the reasoning that the template leaves out', () => {
  assert.deepEqual(learned(plain, withTool()), ['In the shed.[im_end]']);
  assert.deepEqual(learned(plain, [user('a'), answer('Let me look.', { toolCalls: [call] })]), []);
  assert.deepEqual(learned(plain, [user('a'), answer('', { reasoning: 'hm' })]), []);
  const withoutResults = chatMl("{% if m.role != 'tool' %}{{ m.content }}{% endif %}");
  assert.deepEqual(learned(withoutResults, [user('a'), answer('b'), ...withTool()]), ['b[im_end]']);
});

test('line breaks of a header are not learned, though they are one token at the end of a prompt', () => {
  const template = plain.replaceAll(':', "{{ '\\n\\n' }}");
  assert.deepEqual(learned(template, [user('a'), answer('b')]), ['b[im_end]']);
});

for (const [expression, expected] of Object.entries({
  none: 'None',
  'true | string': 'True',
  '[1, 2.0, "it\'s", {"a": none, "b": "\\n"}]': `[1, 2.0, "it's", {'a': None, 'b': '\\n'}]`,
  "'\\n  code\\n'.lstrip('\\n')": '  code\n',
  "'xx a x'.strip('x')": ' a ',
  "strftime_now('%Y') | length": '4',
  'pad_token ~ mask_token': '[pad][s]',
}))
  test(`{{ ${expression} }} is printed as in Python`, () => {
    const tokenizer = open(`\n{{ ${expression} }}`, { pad_token: '<pad>', mask_token: '<s>' });
    assert.equal(shown(tokenizer.generationPrompt?.([user('a')]) ?? []), `\n${expected}`);
  });

test('strftime has the formats of templates', () => {
  const date = new Date(2025, 2, 7, 9, 5);
  assert.equal(
    strftime('%d %b %Y|%Y-%m-%d|%A, %B %-d %H:%M %%', date),
    '07 Mar 2025|2025-03-07|Friday, March 7 09:05 %',
  );
});

test('a chat prompt is the generation prompt, with no token before it', () => {
  const thinking = `${plain}{% if add_generation_prompt %}<think>{% endif %}`;
  const tokenizer = open(thinking, { bos_token: '<s>', add_bos_token: true });
  assert.equal(
    shown(tokenizer.generationPrompt?.([user('a')]) ?? []),
    '[im_start]user:a[im_end][im_start]assistant:<think>',
  );
});

test('an answer stops at the token that ends it, not at one inside it', () => {
  const channels = chatMl('<pad>final<s>{{ m.content }}');
  const early = chatMl('{% generation %}{{ m.content }}{% endgeneration %}');
  for (const template of [plain, channels, early])
    assert.equal(shown(stopTokensOf(open(template), [user('a')])), '[im_end][endoftext]');
});

test('a plain prompt has a BOS token only where the tokenizer adds one', () => {
  const without = open(plain, { bos_token: '<s>' });
  assert.equal(shown(encodePrompt(without, 'a')), 'a');
  assert.equal(shown(encodePrompt(without, '')), '[endoftext]');
  assert.equal(shown(encodePrompt(open(plain, { bos_token: '<s>', add_bos_token: true }), 'a')), '[s]a');
});

test('generationPrompt still works after a prompt that exceeded a limit of the template', () => {
  const tokenizer = open(chatMl('{% for _ in range(m.content | int) %}x{% endfor %}'));
  const prompt = (content: string) => tokenizer.generationPrompt?.([{ role: 'user', content }]);
  const before = prompt('3');
  assert.throws(() => prompt('100000000'), /exceeds the limit/);
  assert.deepEqual(prompt('3'), before);
});
