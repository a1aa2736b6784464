/** Turns as the `messages` of `transformers`, in the form that one template can write. */
import type { ToolCall, Turn } from '../tokenizer.ts';
import type { RenderTemplate } from './interpreter.ts';

/** Turns as the model reads them; then, if wanted, the generation prompt. */
export type RenderTurns = (turns: readonly Turn[], asksForAnswer: boolean) => string;

/** What a template does with tools. */
export interface ToolSupport {
  readonly writesCalls: boolean;
  readonly writesResults: boolean;
  /** It writes arguments that are an object. DeepSeek's takes only a string of JSON. */
  readonly takesObjects: boolean;
  /** It writes a string of JSON as it is. Qwen2.5's and Llama's would encode it a second time. */
  readonly takesStrings: boolean;
  /** The `content` of a turn that only calls tools. Some templates write the calls only beside `null`. */
  readonly noContent: '' | null;
}

type MessageForm = Pick<ToolSupport, 'takesObjects' | 'takesStrings' | 'noContent'>;

function toolCallOf({ id, name, arguments: parsed, argumentsJson }: ToolCall, form: MessageForm): object {
  const json = form.takesObjects ? argumentsJson : (argumentsJson ?? JSON.stringify(parsed));
  return {
    ...(id !== undefined && { id }),
    type: 'function',
    function: { name, arguments: (form.takesStrings ? json : undefined) ?? parsed },
  };
}

/** Absent fields have no key, since templates ask `'tool_calls' in message`. */
function messageOf(turn: Turn, form: MessageForm): object {
  const { role, content, reasoning, toolCalls = [], toolCallId, name } = turn;
  const hasCalls = toolCalls.length > 0;
  return {
    role,
    content: hasCalls && content === '' ? form.noContent : content,
    // The names of Qwen3 and most others, of Gemma 4, and of gpt-oss.
    ...(reasoning !== undefined && { reasoning_content: reasoning, reasoning, thinking: reasoning }),
    ...(hasCalls && { tool_calls: toolCalls.map((call) => toolCallOf(call, form)) }),
    ...(toolCallId !== undefined && { tool_call_id: toolCallId }),
    ...(name !== undefined && { name }),
  };
}

export const renderTurns =
  (template: RenderTemplate, form: MessageForm): RenderTurns =>
  (turns, asksForAnswer) =>
    template({
      messages: turns.map((turn) => messageOf(turn, form)),
      tools: turns[0]?.tools?.length ? turns[0].tools : null,
      documents: null,
      add_generation_prompt: asksForAnswer,
    });

/** Enough for conversations without tool calls. */
export const plainForm: MessageForm = { takesObjects: true, takesStrings: false, noContent: '' };

const probe = {
  id: 'call12345',
  value: 'probe_value',
  json: '{"key":"probe_value"}',
  result: 'probe_result',
};
const probeTurns: readonly Turn[] = [
  { role: 'user', content: 'Hello' },
  {
    role: 'assistant',
    content: '',
    toolCalls: [{ id: probe.id, name: 'probe', arguments: { key: probe.value }, argumentsJson: probe.json }],
  },
  { role: 'tool', content: probe.result, toolCallId: probe.id, name: 'probe' },
  { role: 'assistant', content: 'Done' },
];

/** Tries a conversation with one call, as llama.cpp does to learn what a template supports. */
export function probeToolSupport(template: RenderTemplate): ToolSupport {
  const attempt = (form: MessageForm): string | undefined => {
    try {
      return renderTurns(template, form)(probeTurns, false);
    } catch {
      return undefined;
    }
  };
  for (const noContent of ['', null] as const) {
    const ofObject = attempt({ ...plainForm, noContent }) ?? '';
    const ofString = attempt({ takesObjects: false, takesStrings: true, noContent }) ?? '';
    const takesObjects = ofObject.includes(probe.value);
    const takesStrings = ofString.includes(probe.json);
    const writesResults = (takesObjects ? ofObject : ofString).includes(probe.result);
    if (takesObjects || takesStrings)
      return { writesCalls: true, writesResults, takesObjects, takesStrings, noContent };
  }
  // A template that refuses the role `tool` gets results as the user's turns.
  return {
    ...plainForm,
    writesCalls: false,
    writesResults: attempt(plainForm)?.includes(probe.result) ?? true,
  };
}
