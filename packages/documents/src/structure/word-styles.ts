import type { Attributes } from '../content/markup-parser.ts';
import { listDepthMax, styleDepthMax } from './defaults.ts';
import { subscript, superscript } from './formulas.ts';
import { isOn, type OfficeElement, type Properties, parseOffice } from './office-parser.ts';
import { deleted, hiddenText, paragraph, type Role, roleOfStyle } from './role.ts';

export const valueIn = (properties: Properties | undefined, name: string): string | undefined =>
  properties?.get(name)?.['w:val'];

const firstIn = (all: readonly Properties[], name: string): Attributes | undefined =>
  all.find((properties) => properties.has(name))?.get(name);

/** The roles of paragraphs and runs, by their own properties, their styles and their numbering. */
export class WordStyles {
  readonly #styles = new Map<string | undefined, Properties>();
  readonly #lists = new Map<string | undefined, Properties>();
  readonly #levels = new Map<string, Properties>();
  readonly #counts = new Map<string, number[]>();

  constructor(parts: readonly string[]) {
    const open = ({ name, attributes, properties, parent }: OfficeElement): void => {
      if (name === 'w:style') this.#styles.set(attributes['w:styleId'] ?? '', properties);
      if (name === 'w:num') this.#lists.set(attributes['w:numId'], properties);
      if (name === 'w:lvl')
        this.#levels.set(`${parent?.attributes['w:abstractNumId']} ${attributes['w:ilvl']}`, properties);
    };
    for (const xml of parts) parseOffice(xml, { open }, ['w:style', 'w:num', 'w:lvl']);
  }

  /** Counts a numbered paragraph. */
  roleOfParagraph(properties: Properties): Role {
    const id = valueIn(properties, 'w:pStyle');
    const all = [properties, ...this.#stylesOf(id)];
    const [outline, list = '0', level] = ['w:outlineLvl', 'w:numId', 'w:ilvl'].map(
      (name) => firstIn(all, name)?.['w:val'],
    );
    const name = valueIn(all[1], 'w:name') ?? id;
    const styled = name && roleOfStyle(name);
    if (styled) return styled;
    if (Number(outline) < 9) return { kind: 'heading', level: Number(outline) + 1 };
    if (list === '0') return paragraph;
    const depth = Math.min(Math.max(Number(level) || 0, 0), listDepthMax);
    const styledDepth = Number(/^list \w+ (\d)$/i.exec(name ?? '')?.[1] ?? 1);
    return {
      kind: 'item',
      level: Math.max(depth + 1, styledDepth),
      number: properties.has('w:del') ? undefined : this.#count(list, depth),
    };
  }

  roleOfRun(properties: Properties, paragraphStyle: string | undefined): Role | undefined {
    const id = valueIn(properties, 'w:rStyle');
    const all = [properties, ...this.#stylesOf(id), ...this.#stylesOf(paragraphStyle)];
    const has = (name: string): boolean => {
      const property = firstIn(all, name);
      return property !== undefined && isOn(property['w:val']);
    };
    if (has('w:vanish')) return hiddenText;
    if (has('w:strike') || has('w:dstrike')) return deleted;
    if (id && /^(foot|end)note ?reference$/i.test(valueIn(this.#styles.get(id), 'w:name') ?? id))
      return { rewrite: (text) => (text.length <= 3 ? '' : text) };
    const position = firstIn(all, 'w:vertAlign')?.['w:val'];
    const role = position === 'superscript' ? superscript : position === 'subscript' ? subscript : undefined;
    return has('w:b') ? { ...role, isBold: true } : role;
  }

  #stylesOf(id: string | undefined): Properties[] {
    const all: Properties[] = [];
    for (let style = this.#styles.get(id); style && all.length < styleDepthMax;) {
      all.push(style);
      style = this.#styles.get(valueIn(style, 'w:basedOn'));
    }
    return all;
  }

  #count(id: string, depth: number): number | undefined {
    const list = this.#lists.get(id);
    const level = this.#levels.get(`${valueIn(list, 'w:abstractNumId')} ${depth}`);
    const counts = this.#counts.get(id)?.slice(0, depth + 1) ?? [];
    const start = Number(valueIn(list, 'w:startOverride') ?? valueIn(level, 'w:start')) || 1;
    counts[depth] = (counts[depth] ?? start - 1) + 1;
    this.#counts.set(id, counts);
    return /^(bullet|none)$/.test(valueIn(level, 'w:numFmt') ?? 'none') ? undefined : counts[depth];
  }
}
