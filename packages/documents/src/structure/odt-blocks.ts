import type { Block } from '../content/blocks.ts';
import type { Findings } from '../content/findings.ts';
import { type Attributes, parseXml } from '../content/markup-parser.ts';
import { BlockBuilder } from './block-builder.ts';
import { repeatsMax, styleDepthMax } from './defaults.ts';
import { subscript, superscript } from './formulas.ts';
import {
  comment,
  deleted,
  hiddenText,
  paragraph,
  type Role,
  roleOfStyle,
  rolesByName,
  skipped,
} from './role.ts';

const roles = rolesByName({
  'text:note-citation text:number text:ruby-text text:table-of-content text:alphabetical-index': skipped,
  'table:covered-table-cell office:change-info office:binary-data office:forms office:scripts office:automatic-styles':
    skipped,
  'dc:creator dc:date meta:creator-initials svg:title svg:desc': skipped,
  'text:tracked-changes': deleted,
  'text:hidden-text': hiddenText,
  'office:annotation': comment,
  'text:note-body draw:text-box': { kind: 'note' },
  'text:bibliography': { kind: 'aside' },
  'table:table': { kind: 'table' },
  'text:tab': { sign: '\t' },
  'text:line-break': { sign: '\n' },
});

class OdtStyles {
  readonly #styles = new Map<string | undefined, Attributes>();
  readonly #starts = new Map<string, number>();
  #current = '';

  take(element: string, attributes: Attributes): void {
    if (element.endsWith('style')) this.#current = attributes['style:name'] ?? '';
    if (element === 'style:style') this.#styles.set(this.#current, attributes);
    const style = element === 'style:text-properties' && this.#styles.get(this.#current);
    if (style) Object.assign(style, attributes);
    if (element === 'text:list-level-style-number' && attributes['style:num-format'])
      this.#starts.set(
        `${this.#current} ${attributes['text:level']}`,
        Number(attributes['text:start-value']) || 1,
      );
  }

  firstNumberOf(list: string | undefined, depth: number): number | undefined {
    return this.#starts.get(`${list} ${depth}`);
  }

  roleOfParagraph(name: string | undefined): Role | undefined {
    return this.#stylesOf(name)
      .map((style) => roleOfStyle(style['style:name']?.replaceAll('_20_', ' ') ?? ''))
      .find(Boolean);
  }

  roleOfText(name: string | undefined): Role {
    const styles = this.#stylesOf(name);
    const value = (property: string): string | undefined =>
      styles.find((style) => style[property])?.[property];
    if (value('text:display') === 'none') return hiddenText;
    if ((value('style:text-line-through-style') ?? 'none') !== 'none') return deleted;
    const [position = '', weight] = [value('style:text-position'), value('fo:font-weight')];
    return {
      isBold: weight ? weight === 'bold' : undefined,
      ...(/^(super|[1-9])/.test(position) && superscript),
      ...(/^(sub|-)/.test(position) && subscript),
    };
  }

  #stylesOf(name: string | undefined): Attributes[] {
    const all: Attributes[] = [];
    for (let style = this.#styles.get(name); style && all.length < styleDepthMax;) {
      all.push(style);
      style = this.#styles.get(style['style:parent-style-name']);
    }
    return all;
  }
}

export function blocksOfOdt(content: string, sharedStyles: string, findings: Findings): Block[] {
  const builder = new BlockBuilder(findings);
  const styles = new OdtStyles();
  const open: string[] = [];
  const lists: (string | undefined)[] = [];

  function roleOf(name: string, attributes: Attributes): Role | undefined {
    const style = attributes['text:style-name'];
    const count = (attribute: string): number =>
      Math.min(Math.max(Number(attributes[attribute]) || 1, 1), repeatsMax);
    switch (name) {
      case 'text:h':
        return { ...styles.roleOfText(style), kind: 'heading', level: count('text:outline-level') };
      case 'text:p':
        return { ...styles.roleOfText(style), ...(styles.roleOfParagraph(style) ?? paragraph) };
      case 'text:span':
        return styles.roleOfText(style);
      case 'text:s':
        return { sign: ' '.repeat(count('text:c')) };
      case 'text:list': {
        lists.push(style ?? lists.at(-1));
        const isContinued =
          attributes['text:continue-list'] || attributes['text:continue-numbering'] === 'true';
        return {
          kind: 'list',
          number: isContinued ? undefined : styles.firstNumberOf(lists.at(-1), lists.length),
        };
      }
      case 'text:list-item':
        return { kind: 'item', number: Number(attributes['text:start-value']) || undefined };
      case 'table:table-row':
        return { kind: 'row', isHeader: open.at(-1) === 'table:table-header-rows' };
      case 'table:table-cell': {
        const columns = count('table:number-columns-spanned') * count('table:number-columns-repeated');
        return { kind: 'cell', columns, rows: count('table:number-rows-spanned') };
      }
      default:
        return attributes['text:display'] === 'none' || attributes['text:is-hidden'] === 'true'
          ? hiddenText
          : roles.get(name);
    }
  }

  parseXml(sharedStyles, { onopentag: (name, attributes) => styles.take(name, attributes) });
  parseXml(content, {
    onopentag(name, attributes) {
      styles.take(name, attributes);
      if (name === 'text:hidden-paragraph' && attributes['text:is-hidden'] === 'true')
        builder.hideParagraph();
      builder.open(roleOf(name, attributes));
      open.push(name);
    },
    ontext: (text) => builder.text(text),
    onclosetag() {
      if (open.pop() === 'text:list') lists.pop();
      builder.close();
    },
  });
  return builder.end();
}
