/** Cuts the blocks below a heading into parts that are true by themselves: an item needs its lead-in, a cell its row. */
import type { Block } from '@murmuration/documents';
import { isJunk } from './junk.ts';
import { hasColon, hasStop, isShort, piecesOf, sentencesOf } from './sentences.ts';

export interface Statement {
  /** Precedes `body`, with its punctuation and space. */
  readonly lead: string;
  readonly body: string;
  readonly previous: string;
}

export const asLead = (text: string): string =>
  text && `${text}${hasStop(text) || /[:：,;]$/.test(text) ? '' : ':'} `;
export const listed = (first: string, second: string): string =>
  `${first}${hasStop(first) || /[:：,;]$/.test(first) ? '' : ';'} ${second}`;

/** A negation stands near the beginning or the end, depending on the language. */
function shortened(lead: string, lengthMax: number): string {
  if (lead.length <= lengthMax) return lead;
  const half = Math.max(1, (lengthMax - 3) >> 1);
  return `${lead.slice(0, half).replace(/ \S*$/, '')} … ${lead.slice(-half).replace(/^\S* (?=.)/, '')}`.toWellFormed();
}

/** `wholeLead` gets what the text leaves, and at least half. */
function led(wholeLead: string, text: string, lengthMax: number): Statement[] {
  const lead = shortened(wholeLead, Math.max(lengthMax / 2, lengthMax - text.length));
  return piecesOf(
    text.replace(/(?<=[\p{L}\d])\n(?=\p{Lu})/gu, '; ').replaceAll('\n', ' '),
    lengthMax - lead.length,
  ).map((body) => ({
    lead,
    body,
    previous: '',
  }));
}

function ofSentences(sentences: readonly string[], lengthMax: number): Statement[] {
  const pieces = sentences.flatMap((sentence) => piecesOf(sentence, lengthMax));
  return pieces.map((body, at) => ({ lead: '', body, previous: pieces[at - 1] ?? '' }));
}

/** A row of values stays whole. Cells with sentences are apart, each behind the first cell and its own header. */
function ofRow(lead: string, row: string, lengthMax: number): Statement[] {
  const [first = '', ...cells] = row.split(/; (?=[^;:]{1,60}: )/);
  const isWhole = lead.length + row.length <= lengthMax && cells.filter(hasStop).length < 2;
  if (isWhole || cells.length === 0 || first.length > lengthMax / 2) return led(lead, row, lengthMax);
  return cells.flatMap((cell) => {
    const header = isShort(cell) ? '' : cell.slice(0, cell.indexOf(': ') + 2);
    return led(`${lead}${first}; ${header}`, cell.slice(header.length), lengthMax);
  });
}

const depthOf = (block?: Block): number => (block?.kind === 'item' ? (block.level ?? 1) : 0);

/** `heading` leads into a list that no paragraph precedes. */
export function statementsOf(blocks: readonly Block[], heading: string, lengthMax: number): Statement[] {
  const statements: Statement[] = [];
  /** By depth: the lead-in, then the open items. */
  const leads = [asLead(heading)];
  const isWholeAnswer = heading && blocks.length === 1 && /^http\S+$/.test(blocks[0]?.text ?? '');
  let tableLead = '';
  let isOpen = false;

  /** Short items of one list share a statement. */
  function add(some: readonly Statement[], mayJoin: boolean): void {
    for (const next of some.filter(({ body }) => isWholeAnswer || !isJunk(body))) {
      const last = statements.at(-1);
      const isJoinable = mayJoin && isShort(next.body);
      const body = isOpen && isJoinable && last?.lead === next.lead && listed(last.body, next.body);
      if (body && next.lead.length + body.length <= lengthMax / 2)
        statements.splice(-1, 1, { ...next, body });
      else statements.push(next);
      isOpen = isJoinable;
    }
  }

  for (const [at, block] of blocks.entries()) {
    const [{ kind, text }, next, depth] = [block, blocks[at + 1], depthOf(block)];
    if (kind === 'row') {
      const parts = ofRow(tableLead, text, lengthMax);
      add(parts, parts.length > 1);
    }
    if (kind !== 'paragraph' && kind !== 'item') continue;
    const sentences = sentencesOf(text);
    const last = sentences.at(-1) ?? '';
    leads.length = depth;
    const outer = leads.join('');
    leads.push(asLead(last));
    tableLead = hasColon(last) && next?.kind === 'row' ? asLead(last) : '';
    const isOnlyLead =
      (depthOf(next) > depth || tableLead) && (hasColon(last) || (isShort(last) && !hasStop(last)));
    if (isOnlyLead && leads.join('').length <= lengthMax / 2) sentences.pop();
    if (kind === 'item') add(led(outer, sentences.join('\n'), lengthMax), true);
    else add(ofSentences(sentences, lengthMax), false);
  }
  return statements;
}
