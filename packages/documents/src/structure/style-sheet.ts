/** The part of CSS that hides text or changes its meaning, for selectors such as `p.draft` and `#note`. */

import type { Attributes } from '../content/markup-parser.ts';
import { labelCharactersMax, styleRulesMax } from './defaults.ts';
import { subscript, superscript } from './formulas.ts';
import { deleted, hiddenText, type Role } from './role.ts';

type Declarations = readonly {
  readonly property: string;
  readonly value: string;
  readonly isImportant: boolean;
}[];

interface Rule {
  readonly names: readonly string[];
  readonly specificity: number;
  readonly order: number;
  readonly declarations: Declarations;
}

const declaration =
  /(?<![\w-])(display|visibility|text-decoration|vertical-align)(?:-line)?\s*:\s*([^;]{0,60})/g;

const declarationsIn = (css: string): Declarations =>
  Array.from(css.toLowerCase().matchAll(declaration), ([, property = '', value = '']) => ({
    property,
    value,
    isImportant: value.includes('!'),
  })).slice(-styleRulesMax.ofName);

export class StyleSheet {
  readonly #rules = new Map<string, Rule[]>();
  readonly #shared: StyleSheet | undefined;
  #count: number;

  constructor(shared?: StyleSheet) {
    this.#shared = shared;
    this.#count = shared ? shared.#count : 0;
  }

  /** Takes the rules for a wide screen. */
  add(css: string): void {
    const open: { head: string; applies: boolean }[] = [];
    const bare = css.replace(/\/\*.*?(\*\/|$)|<!--|-->/gs, '');
    for (const [, text = '', brace] of bare.matchAll(/([^{}]*)([{}]|$)/g)) {
      if (brace === '{') {
        const head = text.slice(text.lastIndexOf(';') + 1).trim();
        const outer = open.at(-1);
        const isOnScreen = !head.startsWith('@') || !/print|max-|prefers|keyframes|amzn|not /.test(head);
        open.push({ head, applies: isOnScreen && (!outer || (outer.applies && outer.head.startsWith('@'))) });
        continue;
      }
      const rule = open.pop();
      const declarations = rule?.applies ? declarationsIn(text) : [];
      if (rule && declarations.length > 0)
        for (const selector of rule.head.replace(/\([^()]*\)/g, '()').split(','))
          this.#addRule(selector.trim(), declarations);
    }
  }

  roleOf(tag: string, { class: classes, id, style }: Attributes): Role | undefined {
    if (!style && (this.#count === 0 || !(classes || id))) return undefined;
    const names = new Set([tag, `#${id}`, ...(classes ?? '').split(/\s+/).map((name) => `.${name}`)]);
    const values = new Map(
      [...names]
        .flatMap((name) => this.#rulesOf(name))
        .filter((rule) => rule.names.every((name) => names.has(name)))
        .sort((one, other) => one.specificity - other.specificity || one.order - other.order)
        .flatMap((rule) => rule.declarations)
        .concat(declarationsIn(style ?? ''))
        .sort((one, other) => Number(one.isImportant) - Number(other.isImportant))
        .map(({ property, value }) => [property, value]),
    );
    const has = (property: string, value: string): boolean | undefined =>
      values.get(property)?.includes(value);
    if (has('display', 'none') || has('visibility', 'hidden')) return hiddenText;
    if (has('text-decoration', 'line-through')) return deleted;
    if (has('vertical-align', 'super')) return superscript;
    return has('vertical-align', 'sub') ? subscript : undefined;
  }

  #rulesOf(name: string): readonly Rule[] {
    return [...(this.#shared ? this.#shared.#rulesOf(name) : []), ...(this.#rules.get(name) ?? [])];
  }

  #addRule(selector: string, declarations: Declarations): void {
    if (selector.length > labelCharactersMax || this.#rules.size >= styleRulesMax.names) return;
    const parts: string[] = selector.match(/[.#]?([\p{L}\d_-]|\\.)+/gu) ?? [];
    if (parts.join('') !== selector || !/[.#]/.test(selector)) return;
    const names = parts.map((name) => (/^[.#]/.test(name) ? name.replaceAll('\\', '') : name.toLowerCase()));
    const specificity = names.reduce((sum, name) => sum + ({ '#': 100, '.': 10 }[name.charAt(0)] ?? 1), 0);
    const key = names.at(-1) ?? '';
    const rule = { names, specificity, order: this.#count++, declarations };
    this.#rules.set(key, [...(this.#rules.get(key) ?? []), rule].slice(-styleRulesMax.ofName));
  }
}
