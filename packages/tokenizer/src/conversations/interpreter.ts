/** The interpreter of `@huggingface/jinja`, with limits, and with Python's results where the library has others. */
import * as jinja from '@huggingface/jinja';
import { renderedCharactersMax, renderStepsMax } from '../defaults.ts';
import { pythonString, pythonStrip, type TemplateValue } from './python-text.ts';

/** A template has run for too long or written too much, and will again. */
export class TemplateLimit extends Error {}

interface Environment {
  set(name: string, value: unknown): unknown;
}

/** A node of the syntax tree, with the fields that are read here. */
interface Node {
  readonly type: string;
  readonly value?: unknown;
  readonly operand?: Node;
  readonly filter?: Node;
  readonly callee?: { readonly object?: Node; readonly property?: Node };
  readonly args?: readonly Node[];
}

/** The library has these, but its types do not name them where Node resolves them. */
const { Environment, Interpreter, parse, tokenize } = jinja as unknown as {
  readonly Environment: new () => Environment;
  readonly Interpreter: new (
    environment: Environment,
  ) => {
    run(program: Node): TemplateValue;
    evaluate(node: Node | undefined, environment: Environment): TemplateValue;
    renderBlock(nodes: readonly Node[], environment: Environment): string;
  };
  parse(tokens: unknown): Node;
  tokenize(text: string, options: object): unknown;
};

/** These print nothing, though their value is `none`. */
const silent: ReadonlySet<string> = new Set(['Set', 'Macro', 'Comment']);

/** The library prints values as JSON, and ignores the argument of `strip`. */
class PythonInterpreter extends Interpreter {
  override evaluate(node: Node | undefined, environment: Environment): TemplateValue {
    const text = node && this.#textOf(node, environment);
    return super.evaluate(text === undefined ? node : { type: 'StringLiteral', value: text }, environment);
  }

  override renderBlock(nodes: readonly Node[], environment: Environment): string {
    let text = '';
    for (const node of nodes) {
      const value = this.evaluate(node, environment);
      if (!silent.has(node.type)) text += pythonString(value);
    }
    return text;
  }

  #textOf({ type, operand, filter, callee, args }: Node, environment: Environment): string | undefined {
    if (type === 'FilterExpression' && filter?.value === 'string')
      return pythonString(this.evaluate(operand, environment));
    const method = callee?.property?.value;
    if ((method !== 'strip' && method !== 'lstrip' && method !== 'rstrip') || !args?.[0]) return undefined;
    const [text, characters] = [callee?.object, args[0]].map(
      (each) => this.evaluate(each, environment).value,
    );
    return typeof text === 'string' && typeof characters === 'string'
      ? pythonStrip(text, method, characters)
      : undefined;
  }
}

/** Templates come from strangers: each step is counted, and each text measured. */
class LimitedInterpreter extends PythonInterpreter {
  private steps = 0;
  private characters = 0;

  override evaluate(node: Node | undefined, environment: Environment): TemplateValue {
    this.countStep();
    const result = super.evaluate(node, environment);
    const size = (result.value as { readonly length?: number } | null | undefined)?.length ?? 0;
    if (size > renderedCharactersMax) throw new TemplateLimit(tooMuch);
    return result;
  }

  override renderBlock(nodes: readonly Node[], environment: Environment): string {
    this.countStep();
    const text = super.renderBlock(nodes, environment);
    this.characters += text.length;
    if (this.characters > renderedCharactersMax) throw new TemplateLimit(tooMuch);
    return text;
  }

  private countStep(): void {
    if (++this.steps > renderStepsMax)
      throw new TemplateLimit(`the template exceeds the limit of ${renderStepsMax} steps`);
  }
}

const tooMuch = `the template's output exceeds the limit of ${renderedCharactersMax} characters`;

/** What a template writes for some variables. */
export type RenderTemplate = (variables: Readonly<Record<string, unknown>>) => string;

/** Parses a template with the white-space settings of `transformers`. */
export function compile(text: string): RenderTemplate {
  const program = parse(tokenize(text, { lstrip_blocks: true, trim_blocks: true }));
  return (variables) => {
    const environment = new Environment();
    for (const [name, value] of Object.entries(variables)) environment.set(name, value);
    return new LimitedInterpreter(environment).run(program).value as string;
  };
}
