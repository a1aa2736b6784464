/**
 * Ollama's recipe for a model: https://docs.ollama.com/modelfile. A run's founder chooses template and tokens, and a
 * Modelfile has no escapes. So a template's texts are string constants of Go, without a quote or a line break in them.
 */
import type { ChatLayout } from './chat-layout.ts';

/** Ollama's parser drops the characters that it cannot print. */
function printed(text: string): string {
  const escaped = text.replace(/[^ -~]|["\\]/gu, (character) => {
    if (character === '\n') return '\\n';
    const code = (character.codePointAt(0) as number).toString(16);
    return code.length > 4 ? `\\U${code.padStart(8, '0')}` : `\\u${code.padStart(4, '0')}`;
  });
  return `{{- "${escaped}" }}`;
}

/**
 * Ollama joins all system messages in `.System`. A message of a tool counts as the user's, and a conversation that ends
 * with an answer is continued.
 */
function templateOf({ opening, system, beforeAnswer, afterAnswer, closing }: ChatLayout): string {
  const start = system
    ? `{{- if .System }}${printed(system.before)}{{ .System }}${printed(system.after)}
{{- else }}${printed(opening)}{{ end }}`
    : printed(opening);
  return `${start}
{{- $last := "none" }}
{{- range .Messages }}
  {{- if eq .Role "assistant" }}
    {{- if ne $last "assistant" }}${printed(beforeAnswer)}{{ end }}
    {{- .Content }}{{ $last = "assistant" }}
  {{- else if ne .Role "system" }}
    {{- if eq $last "assistant" }}${printed(afterAnswer)}{{ else if eq $last "user" }}${printed('\n\n')}{{ end }}
    {{- .Content }}{{ $last = "user" }}
  {{- end }}
{{- end }}
{{- if ne $last "assistant" }}${printed(closing)}{{ end }}`;
}

/** Other stop tokens are left to the GGUF file, which names them by their ids. */
const fitsInQuotes = (text: string): boolean =>
  /^[\p{L}\p{N}\p{P}\p{S} ]+$/u.test(text) && !text.includes('"');

export interface ModelfileInit {
  /** The name of the GGUF file beside it. */
  readonly weights: string;
  /** Absent for a model that continues text. */
  readonly layout: ChatLayout | undefined;
  readonly stops: readonly string[];
}

export const modelfile = ({ weights, layout, stops }: ModelfileInit): string =>
  [
    `FROM ./${weights}`,
    `TEMPLATE """${layout ? templateOf(layout) : '{{ .Prompt }}'}"""`,
    ...stops.filter(fitsInQuotes).map((stop) => `PARAMETER stop "${stop}"`),
    "# Ollama's default penalty would change even greedy answers.",
    'PARAMETER repeat_penalty 1',
    '',
  ].join('\n');
