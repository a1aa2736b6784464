import { generationEnd, generationStart } from './guard.ts';
import { compile, type RenderTemplate, TemplateLimit } from './interpreter.ts';
import { strftime } from './python-text.ts';

/** So many numbers `range` may give. */
const rangeMax = 10_000;

function range(start: number, stop?: number, step = 1): readonly number[] {
  const from = stop === undefined ? 0 : start;
  const count = Math.max(0, Math.ceil(((stop ?? start) - from) / step));
  if (!(count <= rangeMax))
    throw new TemplateLimit(`a range of ${count} numbers exceeds the limit of ${rangeMax}`);
  return Array.from({ length: count }, (_, at) => from + at * step);
}

/** The library would drop these tags. Two nested `if`s keep what the tags do to the white space around them. */
const markGeneration = (text: string): string =>
  text
    .replace(/{%(-?)\s*generation\s*(-?)%}/g, `{%$1 if true %}${generationStart}{% if true $2%}`)
    .replace(/{%(-?)\s*endgeneration\s*(-?)%}/g, `{%$1 endif %}${generationEnd}{% endif $2%}`);

/** Reads a template in Jinja, with the functions that `transformers` gives to it. Its `{% generation %}` tags leave marks. */
export function readTemplate(text: string, tokens: Readonly<Record<string, string>>): RenderTemplate {
  const render = compile(markGeneration(text));
  const globals = {
    true: true,
    false: false,
    none: null,
    True: true,
    False: false,
    None: null,
    range,
    raise_exception(message: string): never {
      throw new Error(message);
    },
    strftime_now: (format: string): string => strftime(format, new Date()),
    ...tokens,
  };
  return (variables) => render({ ...globals, ...variables });
}
