/** What a Markdown file has and no viewer shows. markdown-it cannot tell: its inline tokens have no offsets. */
import type { Range } from './detector.ts';
import type { Found } from './scanner.ts';

export const isMarkdownName = (name: string): boolean => /\.(md|markdown|mdx|mdown|mkd|qmd|rmd)$/i.test(name);

/** YAML or TOML. Between two rules of a document stands no `key:` first. */
export function frontMatterOf(text: string): string | undefined {
  const fence =
    /^\n{0,9}(---|\+\+\+) *\n(?=(?:(?:#.*)?\n){0,20}[^\s:=]{1,60}(?: [^\s:=]{1,40}){0,3}(?::\s| ?=))/.exec(
      text,
    );
  const closing =
    fence && (fence[1] === '---' ? /^(---|\.\.\.) *$/m : /^\+\+\+ *$/m).exec(text.slice(fence[0].length));
  return closing ? text.slice(0, fence[0].length + closing.index + closing[0].length) : undefined;
}

/** As a heading, unless the text begins with the same. */
function titleIn(matter: string, body: string): string {
  const written = /^title ?[:=](?: +[>|]-?(?=\n))?(.*(?:\n +.*){0,3})/im.exec(matter)?.[1] ?? '';
  const title = Buffer.from(written, 'latin1')
    .toString()
    .replace(/\s+/g, ' ')
    .trim()
    .replace(/^(["'])(.*)\1$/, '$2');
  const heading = `# ${title}`;
  return title && Buffer.from(body, 'latin1').toString().trim().split('\n', 1)[0] !== heading ? heading : '';
}

const signs =
  /^[ \t>]{0,40}(?:[-*+] |\d+\. )?(?<fence>`{3,}(?!.*`)|~{3,})|(?<indented>^(?![-*+\s]|\d+[.)])(?:(?!<!--|%%).){1,2000}\n\n(?= {4}|\t))|\\[`<%]|(?<ticks>`+)|(?<comment><!--|(?<![\d%])%%|^\[(?:\/\/|comment)\]: (?:#|<>))|<(?<tag>span|div|p|section)(?= )[^<>\n]{0,200}?(?: hidden(?=[=>]| [\w-]+=)|display: ?none)/gm;

/** Searches forward, and no text twice for the same pattern. */
function createSearch(text: string): (pattern: string, from: number) => number {
  const known = new Map<string, RegExpExecArray | null>();
  return (pattern, from) => {
    let match = known.get(pattern);
    if (match === undefined || (match && match.index < from)) {
      match = Object.assign(new RegExp(pattern, 'gm'), { lastIndex: from }).exec(text);
      known.set(pattern, match);
    }
    return match ? match.index + match[0].length : Number.POSITIVE_INFINITY;
  };
}

const paragraphEnd = String.raw`\n(?=\n|[ \t]*(?:[-*+#] |\x60{3}))`;

export interface Markup {
  readonly hidden: readonly Found[];
  /** What must not be cut in two, since its rest would be misread: code, and a comment that may end later. */
  readonly whole: readonly Range[];
}

export function markupIn(bytes: Buffer, isFirst: boolean): Markup {
  const text = bytes.toString('latin1');
  const endOf = createSearch(text);
  const [hidden, whole]: [Found[], Range[]] = [[], []];
  const matter = (isFirst && frontMatterOf(text)) || '';
  if (matter) {
    const kept = titleIn(matter, text.slice(matter.length, matter.length + 1_000));
    hidden.push({ what: 'front matter', from: 0, at: 0, start: 0, end: matter.length, kept });
  }
  signs.lastIndex = matter.length;
  for (let sign = signs.exec(text); sign; sign = signs.exec(text)) {
    const { fence, indented, ticks, comment, tag } = sign.groups ?? {};
    const [start, from] = [sign.index, signs.lastIndex];
    const within = (end: number, border: string): number => (end < endOf(border, from) ? end : from);
    let end = from;
    if (fence) end = endOf(`^[ \\t>]*${fence[0]}{${fence.length},} *$`, from);
    else if (indented) end = endOf(String.raw`\n(?! {4}|\t|\n)`, from);
    else if (ticks && ticks.length < 8) end = within(endOf(`(?<!\`)${ticks}(?!\`)`, from), paragraphEnd);
    else if (tag) end = within(endOf(`</${tag}>`, from), '\n#');
    else if (comment?.startsWith('[')) end = endOf('$', from);
    else if (comment) {
      const beginsLine = /\n[ \t>*-]*$/.test(`\n${text.slice(Math.max(0, start - 40), start)}`);
      end = comment === '%%' ? endOf('%%', from) : endOf('-->', start + 2);
      if (!beginsLine && comment === '%%') end = within(end, '\n\n');
      else if (!beginsLine && end > text.length) {
        whole.push({ start, end: text.length });
        continue;
      }
    }
    if (end === from) continue;
    signs.lastIndex = end = Math.min(end, text.length);
    if (comment || tag)
      hidden.push({ what: tag ? 'hidden text' : 'comment', from: start, at: start, start, end });
    else whole.push({ start, end });
  }
  return { hidden, whole };
}
