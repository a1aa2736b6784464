/** RTF has no nested elements: a paragraph, cell or row is known only at its end, so its content waits until then. */
import type { Block } from '../content/blocks.ts';
import type { Findings } from '../content/findings.ts';
import { BlockBuilder } from './block-builder.ts';
import { subscript, superscript } from './formulas.ts';
import { comment, deleted, hiddenText, paragraph, type Role, roleOfStyle, rolesByName } from './role.ts';
import { parseRtf, type RtfState } from './rtf-parser.ts';

interface Element {
  readonly role: Role;
  content: string | Element[];
}

const notes = rolesByName({ footnote: { kind: 'note' }, annotation: comment });
const [plain, bold]: [Role, Role] = [{}, { isBold: true }];

function roleOfRun({ letters }: RtfState): Role {
  if (letters.v) return hiddenText;
  if (letters.deleted || letters.mvf || letters.strike || letters.striked) return deleted;
  if (letters.super || letters.sub) return letters.super ? superscript : subscript;
  return letters.b ? bold : plain;
}

function append(runs: Element[], role: Role, text: string): void {
  const last = runs.at(-1);
  if (last?.role === role) last.content += text;
  else runs.push({ role, content: text });
}

class RtfDocument {
  readonly #builder: BlockBuilder;
  readonly #styles = new Map<number | undefined, Role | undefined>();
  readonly #runs: Element[] = [];
  readonly #paragraphs: Element[] = [];
  readonly #cells: Element[][] = [];
  readonly #rows: { isHeader: boolean; cells: (Element & { readonly edge: number })[] }[] = [];
  #note: Element[] = [];
  #format: RtfState['paragraph'] = {};
  #bullet = '';
  /** The right edge of each cell, and the cells that continue the one above or before. */
  #row = { isHeader: false, edges: [] as number[], merged: new Map<number, string>() };

  constructor(findings: Findings) {
    this.#builder = new BlockBuilder(findings);
  }

  text(text: string, state: RtfState): void {
    const { destination, paragraph: format } = state;
    if (destination === 'stylesheet' && format.s)
      this.#styles.set(format.s, roleOfStyle(text.replace(';', '').trim()));
    else if (destination === 'listtext' || destination === 'pntext') this.#bullet += text;
    else if (notes.has(destination)) append(this.#note, roleOfRun(state), text);
    else if (destination === 'body') {
      append(this.#runs, roleOfRun(state), text);
      this.#format = format;
    }
  }

  control(word: string, value: number, state: RtfState): void {
    const note = notes.get(word);
    if (note) {
      this.#note = [];
      this.#runs.push({ role: { hidden: roleOfRun(state).hidden, ...note }, content: this.#note });
    } else if (state.destination !== 'body') {
      if (word === 'par') this.text('\n', state);
    } else if (word === 'par' || word === 'nestcell') this.#endParagraph(Boolean(state.paragraph.intbl));
    else if (word === 'cell') {
      this.#endParagraph(true);
      this.#cells.push(this.#paragraphs.splice(0));
    } else if (word === 'row') this.#endRow();
    else if (word === 'trowd') this.#row = { isHeader: false, edges: [], merged: new Map() };
    else if (word === 'trhdr') this.#row.isHeader = true;
    else if (word === 'cellx') this.#row.edges.push(value);
    else if (word === 'clvmrg' || word === 'clmrg') this.#row.merged.set(this.#row.edges.length, word);
  }

  end(): Block[] {
    this.#endParagraph(false);
    return this.#builder.end();
  }

  #roleOfParagraph(): Role {
    const { s, outlinelevel = 9, ls, ilvl = 0 } = this.#format;
    const number = Number(/(?<!\d)(\d{1,9})[.)]?\s*$/.exec(this.#bullet)?.[1]) || undefined;
    const listed: Role = ls || this.#bullet ? { kind: 'item', level: ilvl + 1, number } : paragraph;
    return this.#styles.get(s) ?? (outlinelevel < 9 ? { kind: 'heading', level: outlinelevel + 1 } : listed);
  }

  #endParagraph(isInTable: boolean): void {
    this.#paragraphs.push({ role: this.#roleOfParagraph(), content: this.#runs.splice(0) });
    this.#bullet = '';
    if (isInTable) return;
    if (this.#cells.length > 0) this.#endRow();
    if (this.#rows.length > 0) this.#endTable();
    for (const element of this.#paragraphs.splice(0)) this.#build(element);
  }

  #endRow(): void {
    const { isHeader, edges, merged } = this.#row;
    const cells: (Element & { edge: number })[] = [];
    for (const [at, content] of this.#cells.splice(0).entries()) {
      const [edge = at, last] = [edges[at], cells.at(-1)];
      if (last && merged.get(at) === 'clmrg') last.edge = edge;
      else cells.push({ role: { kind: 'cell', isMerged: merged.has(at) }, content, edge });
    }
    this.#rows.push({ isHeader, cells });
  }

  /** The row with the most cells has the edges of the columns. */
  #endTable(): void {
    const widest = this.#rows.reduce((one, other) => (other.cells.length > one.cells.length ? other : one));
    const ends = new Map<number | undefined, number>(widest.cells.map(({ edge }, at) => [edge, at + 1]));
    const content = this.#rows.splice(0).map(
      ({ isHeader, cells }): Element => ({
        role: { kind: 'row', isHeader },
        content: cells.map(({ role, content, edge }, at) => ({
          role: { ...role, columns: (ends.get(edge) ?? 0) - (ends.get(cells[at - 1]?.edge) ?? at) },
          content,
        })),
      }),
    );
    this.#build({ role: { kind: 'table' }, content });
  }

  #build({ role, content }: Element): void {
    this.#builder.open(role);
    if (typeof content === 'string') this.#builder.text(content, true);
    else for (const child of content) this.#build(child);
    this.#builder.close();
  }
}

export function blocksOfRtf(source: string, findings: Findings): Block[] {
  const document = new RtfDocument(findings);
  parseRtf(source, document);
  return document.end();
}
