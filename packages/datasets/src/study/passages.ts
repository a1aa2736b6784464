/** Cuts a document into the sentences that answer questions, each with what a question may refer to. */
import { parse } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import type { Block } from '@murmuration/documents';
import { blocksOfMarkdown } from '@murmuration/documents';
import { type Passage, questionOpeningsOf } from '@murmuration/recipe/ingredients';
import { headingLengthMax, passageLength } from './defaults.ts';
import { impliedBlocks } from './implied-blocks.ts';
import { withoutJunk, withoutNumber } from './junk.ts';
import { withoutDebris, withoutPageLabels } from './page-labels.ts';
import { blocksOfPlainText } from './plain-blocks.ts';
import { isQuestion, isShort } from './sentences.ts';
import { asLead, listed, type Statement, statementsOf } from './statements.ts';

/** A heading or a question, and what stands below it. */
interface Section {
  readonly titles: readonly string[];
  readonly heading: string;
  readonly level: number;
  readonly blocks: Block[];
}

const markdownName = /\.(?:md|mdx|markdown|mdown|mkd|qmd|rmd)(?:\.\w{2,4})?$/i;
const markdownSyntax = /^```\w*$|^\|[ :]*---[ :|-]*$|\]\(https?:|^\*\*\w[^*\n]*\?\*\*/m;
/** Passages are similar if they share so many first characters. */
const similarLength = 20;

async function blocksOf(document: string | readonly Block[], path: string): Promise<readonly Block[]> {
  if (typeof document !== 'string') return /\.x?html?$/i.test(path) ? withoutPageLabels(document) : document;
  const text = stripVTControlCharacters(document).replace(/\p{Zs}/gu, ' ');
  return markdownName.test(path) || markdownSyntax.test(text)
    ? await blocksOfMarkdown(text)
    : blocksOfPlainText(text);
}

const tidied = (block: Block): Block => ({
  ...block,
  text: stripVTControlCharacters(block.text)
    .replaceAll('\0', '')
    .replace(/(?<=\S)\. \. \.(?! ?\.)/g, '…')
    .replace(/\s+/g, (space) => (space.includes('\n') && block.kind !== 'heading' ? '\n' : ' '))
    .trim(),
});

/** `name` is the title, unless the document begins with a heading above all others. */
function sectionsOf(blocks: readonly Block[], name: string): Section[] {
  const [first, ...others] = blocks.filter(({ kind }) => kind === 'heading');
  const hasTitle =
    first &&
    first === blocks[0] &&
    !isQuestion(first.text) &&
    others.every(({ level = 1 }) => level > (first.level ?? 1));
  const sections: Section[] = [{ titles: hasTitle ? [] : [name], heading: '', level: -1, blocks: [] }];
  let open = [...sections];
  for (const block of blocks) {
    if (block.kind !== 'heading') {
      sections.at(-1)?.blocks.push(block);
      continue;
    }
    const [heading, level] = [withoutNumber(block.text), block.level ?? 1];
    open = open.filter((outer) => outer.level < level);
    const own = isQuestion(heading) ? [] : [heading.slice(0, headingLengthMax)];
    const section = {
      titles: [...new Set([...(open.at(-1)?.titles ?? []), ...own])],
      heading,
      level,
      blocks: [],
    };
    open.push(section);
    sections.push(section);
  }
  return sections;
}

/** Removes as much of the answer as fits, since a later sentence may qualify the first. */
function takeAnswer(statements: Statement[], question: string, lengthMax: number): string {
  let [answer, said] = ['', ''];
  while (statements[0]) {
    const { lead, body } = statements[0];
    const unsaid = `${answer} `.endsWith(lead) ? '' : lead.replace(asLead(question), '');
    const longer = lead && lead === said ? listed(answer, body) : `${answer} ${unsaid}${body}`.trim();
    if (answer && longer.length > lengthMax) break;
    [answer, said] = [longer, lead];
    statements.shift();
  }
  return answer;
}

function cutSection(
  { titles, heading, level, blocks }: Section,
  next: Section | undefined,
  lengthMax: number,
): Omit<Passage, 'openings'>[] {
  const isNote =
    blocks.length === 0 &&
    (next?.level ?? 0) <= level &&
    ((!next && titles.length === 1) || !isShort(heading) || / .* \d|: /.test(heading));
  const question = isQuestion(heading) && !isNote ? heading : undefined;
  const statements = statementsOf(
    isNote ? [{ kind: 'paragraph', text: heading }] : blocks,
    heading,
    lengthMax,
  );
  const answer = question && takeAnswer(statements, question, lengthMax);
  const rest = statements.map(({ lead, body, previous }) => ({
    text: lead + body,
    titles,
    previous: question ?? previous,
    ...(lead && { lead }),
  }));
  return answer ? [{ text: answer, titles, previous: heading, question }, ...rest] : rest;
}

/** Among passages with the same key, the topic is the innermost title that not all have. */
function withTopics(passages: readonly Passage[], keyOf: (passage: Passage) => unknown): Passage[] {
  const shared = new Map<unknown, readonly string[]>();
  for (const passage of passages) {
    const titles = shared.get(keyOf(passage)) ?? passage.titles;
    shared.set(
      keyOf(passage),
      titles.filter((title) => passage.titles.includes(title)),
    );
  }
  return passages.map((passage) => {
    const topic = passage.titles.findLast((title) => !shared.get(keyOf(passage))?.includes(title));
    return topic ? { ...passage, topic } : passage;
  });
}

/** A question that several sections have names its own. */
const withOwnQuestion = (passage: Passage): Passage =>
  passage.question && passage.topic
    ? { ...passage, question: `${passage.topic}: ${passage.question}` }
    : passage;

/** A string is Markdown or plain text. No passage has more than `lengthMax` characters. */
export async function passagesOf(
  document: string | readonly Block[],
  path: string,
  lengthMax: number = passageLength.max,
): Promise<Passage[]> {
  const marked = (await blocksOf(document, path)).map(tidied);
  const blocks = withoutDebris(impliedBlocks(withoutJunk(marked)));
  const openings = questionOpeningsOf(
    blocks.flatMap(({ kind, text }) => (kind === 'code' ? [] : text)).join(' '),
  );
  const name = parse(path)
    .name.replace(/ [\da-f]{32}$/, '')
    .replace(/[_-]+/g, ' ');
  const passages = sectionsOf(blocks, name)
    .flatMap((section, at, all) => cutSection(section, all[at + 1], lengthMax))
    .map((passage) => ({ ...passage, openings }));
  const byText = withTopics(passages, ({ question, text }) => question ?? text.slice(0, similarLength));
  return withTopics(byText, ({ question, titles }) => question ?? titles.at(-1)).map(withOwnQuestion);
}
