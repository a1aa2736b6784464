import type { Block } from '../content/blocks.ts';
import type { Findings } from '../content/findings.ts';
import { BlockBuilder } from './block-builder.ts';
import { roleInEquation } from './formulas.ts';
import { isOn, type OfficeElement, parseOffice } from './office-parser.ts';
import { comment, deleted, hiddenText, type Role, rolesByName, skipped } from './role.ts';
import { valueIn, WordStyles } from './word-styles.ts';

type WordParts = Readonly<Record<'bodies' | 'notes' | 'styles', readonly string[]>>;

const notes = rolesByName({ 'w:footnote w:endnote': { kind: 'note' }, 'w:comment': comment });
const roles = rolesByName({
  'w:moveFrom mc:Fallback w:rt': skipped,
  'w:del': deleted,
  'w:txbxContent': { kind: 'note' },
  'w:tab w:ptab': { sign: '\t' },
  'w:br w:cr': { sign: '\n' },
  'w:noBreakHyphen': { sign: '\u2011' },
});

function roleOf(element: OfficeElement): Role | undefined {
  const { name, properties } = element;
  const value = (property: string): string | undefined => valueIn(properties, property);
  switch (name) {
    case 'w:tbl':
      return { kind: 'table', isHeader: properties.get('w:tblLook')?.['w:firstRow'] === '1' };
    case 'w:tr': {
      const isHeader = properties.has('w:tblHeader') && isOn(value('w:tblHeader'));
      return {
        kind: 'row',
        isHeader,
        columns: Number(value('w:gridBefore')),
        ...(properties.has('w:del') && deleted),
      };
    }
    case 'w:tc': {
      const isMerged = properties.has('w:vMerge') && value('w:vMerge') !== 'restart';
      return {
        kind: 'cell',
        isMerged,
        columns: Number(value('w:gridSpan')),
        ...(properties.has('w:cellDel') && deleted),
      };
    }
    case 'w:sdt':
      return properties.has('w:showingPlcHdr') ? skipped : undefined;
    default:
      return roles.get(name) ?? roleInEquation(element);
  }
}

/** Notes and comments are read first, to stand where they are referred to. Word shows no others. */
export function blocksOfWord(parts: WordParts, findings: Findings): Block[] {
  const styles = new WordStyles(parts.styles);
  const waiting = new Map<string, { role: Role; blocks: readonly Block[] }>();
  const body = new BlockBuilder(findings);
  const paragraphStyles: (string | undefined)[] = [];
  let builder = body;

  function place(key: string, fallback?: Role): void {
    const note = waiting.get(key);
    waiting.delete(key);
    for (const { text } of note?.blocks ?? []) if (note) builder.add({ ...fallback, ...note.role }, text);
  }

  function open(element: OfficeElement): void {
    const { name, attributes, properties } = element;
    if (notes.has(name))
      builder = new BlockBuilder(findings, () => `${name.slice(2)} ${Number(attributes['w:id']) || 0}`);
    if (name.endsWith('Reference')) place(`${name} ${attributes['w:id']}`);
    if (name === 'w:p') {
      paragraphStyles.push(valueIn(properties, 'w:pStyle'));
      builder.open(styles.roleOfParagraph(properties));
    } else if (name === 'w:r' || name === 'm:r')
      builder.open(styles.roleOfRun(properties, paragraphStyles.at(-1)));
    else builder.open(roleOf(element));
  }

  function close({ name, attributes }: OfficeElement): void {
    builder.close();
    if (name === 'w:p') paragraphStyles.pop();
    const role = notes.get(name);
    if (!role) return;
    waiting.set(`${name}Reference ${attributes['w:id']}`, { role, blocks: builder.end() });
    builder = body;
  }

  for (const xml of [...parts.notes, ...parts.bodies])
    parseOffice(xml, { open, close, text: (text) => builder.text(text, true) });
  for (const key of waiting.keys()) place(key, hiddenText);
  return body.end();
}
