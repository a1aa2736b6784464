import type { BlockBuilder } from './block-builder.ts';
import { listDepthMax } from './defaults.ts';
import { roleInEquation, subscript, superscript } from './formulas.ts';
import { isOn, type OfficeElement, type Properties, parseOffice } from './office-parser.ts';
import { deleted, hiddenText, paragraph, type Role, rolesByName, skipped } from './role.ts';

const roles = rolesByName({ 'mc:Fallback': skipped, 'a:br': { sign: '\n' }, 'p:text': paragraph });
const placeholders = rolesByName({
  'title ctrTitle': { kind: 'heading', level: 1 },
  'sldNum dt ftr hdr': skipped,
});

function placeholderOf(shape: OfficeElement | undefined): string {
  const placeholder = shape?.properties.get('p:ph');
  return placeholder ? (placeholder.type ?? 'obj') : '';
}

function roleOfRun(properties: Properties): Role {
  const { strike = 'noStrike', baseline = '0', b = '0' } = properties.get('a:rPr') ?? {};
  const height = Number.parseInt(baseline, 10);
  if (strike !== 'noStrike') return deleted;
  return { isBold: isOn(b), ...(height > 0 && superscript), ...(height < 0 && subscript) };
}

/** `counts` has the last number at each depth. A content placeholder inherits bullets from the slide master. */
function roleOfParagraph({ properties, parent, index }: OfficeElement, counts: number[]): Role {
  const placeholder = placeholderOf(parent?.parent);
  if (placeholders.has(placeholder)) return { sign: index > 0 ? ' ' : '' };
  const depth = Math.min(Math.max(Number(properties.get('a:pPr')?.lvl) || 0, 0), listDepthMax);
  const numbering = properties.get('a:buAutoNum');
  counts.splice(numbering ? depth + 1 : depth);
  if (numbering) counts[depth] = (counts[depth] ?? (Number(numbering.startAt) || 1) - 1) + 1;
  const isItem = numbering || properties.has('a:buChar') || placeholder === 'obj' || depth > 0;
  return isItem && !properties.has('a:buNone')
    ? { kind: 'item', level: depth + 1, number: counts[depth] }
    : paragraph;
}

function roleOf(element: OfficeElement, counts: number[]): Role | undefined {
  const { name, attributes, properties, parent, index } = element;
  if (isOn(properties.get('p:cNvPr')?.hidden ?? '0')) return hiddenText;
  switch (name) {
    case 'p:sld':
      return isOn(attributes.show) ? undefined : { hidden: 'hidden slide' };
    case 'p:sp':
      counts.length = 0;
      return placeholders.get(placeholderOf(element));
    case 'a:p':
      return roleOfParagraph(element, counts);
    case 'a:r':
      return roleOfRun(properties);
    case 'a:tbl':
      return { kind: 'table' };
    case 'a:tr':
      // The grid of columns comes first.
      return {
        kind: 'row',
        isHeader: index === 1 && isOn(parent?.properties.get('a:tblPr')?.firstRow ?? '0'),
      };
    case 'a:tc': {
      const { hMerge = '0', vMerge = '0', gridSpan, rowSpan } = attributes;
      return isOn(hMerge) || isOn(vMerge)
        ? skipped
        : { kind: 'cell', columns: Number(gridSpan), rows: Number(rowSpan) };
    }
    default:
      return roles.get(name) ?? roleInEquation(element);
  }
}

/** Attached parts are read within the slide, so that they are hidden with it. */
export function addSlide(
  builder: BlockBuilder,
  xml: string,
  attached: readonly { role: Role; xml: string }[] = [],
): void {
  const counts: number[] = [];
  const waiting = [...attached];
  parseOffice(xml, {
    open: (element) => builder.open(roleOf(element, counts)),
    text: (text) => builder.text(text, true),
    close({ parent }) {
      for (const part of parent ? [] : waiting.splice(0)) {
        builder.open(part.role);
        addSlide(builder, part.xml);
        builder.close();
      }
      builder.close();
    },
  });
}
