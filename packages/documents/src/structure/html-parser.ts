import type { Parser } from 'htmlparser2';
import { type Attributes, markupParser } from '../content/markup-parser.ts';
import type { BlockBuilder } from './block-builder.ts';
import { labelCharactersMax, sourceCharactersMax } from './defaults.ts';
import { mathOperands, superscript } from './formulas.ts';
import { roleOfHtml } from './html-roles.ts';
import { comment, paragraph, type Role } from './role.ts';
import { StyleSheet } from './style-sheet.ts';

interface HtmlOptions {
  /** Whether its `title` is the document's. */
  readonly isTitled?: boolean;
  /** Beside its own. */
  readonly styles?: StyleSheet;
  /** Adds to an element's role. */
  readonly roleOf?: (tag: string, attributes: Attributes) => Role | undefined;
}

interface Element {
  readonly tag: string;
  readonly isRaised: boolean;
  /** It is in a link to a place within a page. */
  readonly isReference: boolean;
  children: number;
}

const footnoteMark: Role = {
  rewrite: (text) => (/^(.{1,3}|[[(].{1,30}[\])])$/.test(text) ? '' : ` ${text}`),
};
const reference: Role = { rewrite: (text) => (/^(\[\d+\]|[¶#§↩↑^🔗]\p{M}?)$/u.test(text) ? '' : text) };

/** A parser that hands the builder what a browser would show. */
export function htmlParser(builder: BlockBuilder, options: HtmlOptions = {}): Parser {
  const styles = new StyleSheet(options.styles);
  const open: Element[] = [];
  let needsTitle = options.isTitled;
  /** Of a style sheet or title. */
  let source: string | undefined;
  builder.add(paragraph);
  return markupParser(
    {
      onopentag(tag, attributes) {
        const parent = open.at(-1);
        let role = roleOfHtml(tag, attributes, parent?.tag);
        const add = (more: Role | undefined): void => {
          if (more) role = { ...role, ...more };
        };
        // Pages hide their body until a script has run.
        if (tag !== 'html' && tag !== 'body') add(styles.roleOf(tag, attributes));
        add(options.roleOf?.(tag, attributes));
        const raises = role?.rewrite === superscript.rewrite;
        const refers = tag === 'a' && attributes.href?.includes('#') === true;
        const isRaised = raises || parent?.isRaised === true;
        const isReference = refers || parent?.isReference === true;
        if (isReference && (raises || refers)) add(isRaised ? footnoteMark : reference);
        if (tag === 'style' ? attributes.media !== 'print' : tag === 'title' && needsTitle) source = '';
        if (tag === 'svg') needsTitle = false;
        open.push({ tag, isRaised, isReference, children: 0 });
        builder.open(parent && mathOperands.get(parent.tag)?.[parent.children++]);
        builder.open(role);
      },
      ontext(text) {
        if (source === undefined) builder.text(text);
        else if (source.length < sourceCharactersMax) source += text;
      },
      oncomment(text) {
        if (/\p{L}/u.test(text) && !/^\s*(\[|<!\[|\?)/.test(text)) builder.add(comment, text);
      },
      onclosetag(tag) {
        if (source && tag === 'style') styles.add(source);
        if (source && tag === 'title') {
          if (source.length <= labelCharactersMax) builder.entitle(source);
          needsTitle = false;
        }
        source = undefined;
        if (!open.pop()) return;
        builder.close();
        builder.close();
      },
    },
    { recognizeSelfClosing: true },
  );
}
