/**
 * Ollama's templates are in Go's language, and a tokenizer's are in Jinja. So a template is not translated: it is run on
 * a few conversations, to find the texts that it writes around the messages.
 */
import { letterOfByte, openTokenizer, type TokenizerSource, type Turn } from '@murmuration/tokenizer';
import { CheckpointError } from '../../errors.ts';

/** What a chat template writes around the messages of a prompt. */
export interface ChatLayout {
  /** Before the first question, where there is no system prompt. */
  readonly opening: string;
  /** Before a system prompt, and between it and the first question. Absent where the template leaves it out. */
  readonly system: { readonly before: string; readonly after: string } | undefined;
  /** Between a question and its answer, and between that answer and the next question. */
  readonly beforeAnswer: string;
  readonly afterAnswer: string;
  /** Behind the last question. */
  readonly closing: string;
}

/** Questions and answers in turn, with a question at both ends. */
type Render = (system: string | undefined, messages: readonly string[]) => string;

/** A tokenizer without merges returns the prompt as its bytes, whatever the model's own would normalize. */
function rendererOf({ chat, begin, end }: TokenizerSource, texts: readonly string[]): Render {
  const marks = [begin, end].map((token) => texts[token ?? -1]);
  const tokens = [...new Set([...letterOfByte, ...marks.filter((mark) => mark !== undefined)])];
  const [ownBegin, ownEnd] = marks.map((mark) => (mark === undefined ? undefined : tokens.indexOf(mark)));
  const json = {
    pre_tokenizer: { type: 'ByteLevel', add_prefix_space: false, use_regex: false },
    model: { type: 'BPE', vocab: Object.fromEntries(tokens.map((text, id) => [text, id])), merges: [] },
  };
  const file = new TextEncoder().encode(JSON.stringify(json));
  const { generationPrompt } = openTokenizer({ file, begin: ownBegin, end: ownEnd, chat });
  return (system, messages) => {
    const turns: readonly Turn[] = [
      ...(system === undefined ? [] : [{ role: 'system', content: system }]),
      ...messages.map((content, at) => ({ role: at % 2 === 0 ? 'user' : 'assistant', content })),
    ];
    const bytes = Uint8Array.from(generationPrompt?.(turns) ?? []);
    return new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes);
  };
}

function written(layout: ChatLayout, system: string | undefined, messages: readonly string[]): string {
  const { opening, beforeAnswer, afterAnswer, closing } = layout;
  const start =
    system === undefined || !layout.system ? opening : layout.system.before + system + layout.system.after;
  const between = (at: number): string => (at % 2 === 1 ? beforeAnswer : afterAnswer);
  return messages.map((message, at) => (at === 0 ? start : between(at)) + message).join('') + closing;
}

const placeholder = 'MurmurationPlaceholder';
const trial = ['What is 1 + 1?', 'It is <b>"two"</b>.', 'Et\nensuite ?', 'Trois, café', 'Thanks'];

/**
 * Throws `CheckpointError` `unfit` for a template that no layout describes, and `TokenizerError` for one that fails.
 *
 * @param texts Of the tokenizer's tokens.
 */
export function chatLayoutOf(source: TokenizerSource, texts: readonly string[]): ChatLayout {
  const render = rendererOf(source, texts);
  const [opening = '', beforeAnswer = '', afterAnswer = '', closing = ''] = render(undefined, [
    placeholder,
    placeholder,
    placeholder,
  ]).split(placeholder);
  const [before = '', after = '', rest] = render(placeholder, [placeholder]).split(placeholder);
  const system = rest === undefined ? undefined : { before, after };
  const layout = { opening, system, beforeAnswer, afterAnswer, closing };
  const isExact = [undefined, 'Be brief.'].every((prompt) =>
    [1, 3, 5]
      .map((count) => trial.slice(0, count))
      .every((messages) => written(layout, prompt, messages) === render(prompt, messages)),
  );
  if (isExact) return layout;
  throw new CheckpointError(
    "Cannot export for Ollama: the model's chat template moves, numbers or rewrites messages, so it cannot " +
      'be converted. Export a .gguf file instead, and write the TEMPLATE of its Modelfile by hand.',
    { code: 'unfit' },
  );
}
