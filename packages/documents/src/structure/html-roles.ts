/** What HTML elements mean. What is only guessed to be a page's furniture becomes an aside, so no text is lost. */

import type { Attributes } from '../content/markup-parser.ts';
import { root, subscript, superscript } from './formulas.ts';
import { deleted, hiddenText, paragraph, type Role, rolesByName, skipped } from './role.ts';

const aside: Role = { kind: 'aside' };
const main: Role = { kind: 'paragraph', region: 'main' };
const margin: Role = { kind: 'paragraph', region: 'margin' };

const byTag = rolesByName({
  'script style noscript template title textarea select datalist svg iframe object audio video canvas xml':
    skipped,
  'rt rp annotation annotation-xml': skipped,
  nav: { ...paragraph, ...skipped },
  'body p div blockquote figure figcaption caption section article hr address form fieldset legend':
    paragraph,
  'center details summary dd': paragraph,
  main,
  'header aside': margin,
  'footer dialog': aside,
  'ul dl menu': { kind: 'list' },
  dt: { kind: 'term' },
  pre: { kind: 'code' },
  br: { sign: '\n' },
  mtd: { sign: ' ' },
  'b strong': { isBold: true },
  'button label': { rewrite: (text) => `${text} ` },
  q: { rewrite: (text) => `“${text}”` },
  'del s strike': deleted,
  sup: superscript,
  sub: subscript,
  msqrt: root,
});

/** By ARIA role or EPUB type. */
const byPurpose = rolesByName({
  'navigation menu menubar search toolbar toc pagebreak noteref backlink': skipped,
  'contentinfo dialog alertdialog bibliography index': aside,
  'banner complementary': margin,
  main,
});

/** Generators' marks within lines: permalinks, footnote marks, page numbers, text for screen readers. */
const mark =
  /(^| )(headerlink|hash-link|mw-editsection|mw-cite-backlink|footnote-(back)?ref(erence)?|fn-bracket|pagenum|linenos|katex-html|sr-only|visually-?hidden|screen-reader-text|skip-link)( |$)/;

const named = (words: string): RegExp =>
  new RegExp(
    `(^| )((site|page|main|global|top|bottom|mw|js)[-_]?)?(${words})([-_]{0,2}(wrap|wrapper|container|links|bar|box|area|list|menu))?( |$)`,
    'i',
  );

const furniture = named(
  'nav|navigation|nav(header|footer)|breadcrumbs?|pagination|(print)?footer|toc|table-of-contents|list-of-(tables|figures|examples)|' +
    'modal|catlinks|ambox|comments?[-_]?(list|area|section)|disqus_thread|reflist|bibliography|sphinxsidebar|advert(isement)?|ads|' +
    '(cookies?|consent|gdpr)[-_]?(banner|bar|notice|consent|popup|dialog|modal|message|law-info)|onetrust-consent-sdk|cybotcookiebotdialog|cc-window',
);
const margins = named('sidebar|masthead|share|sharing|social|related|newsletter|widget');
/** Also as the first or last part of a longer name. */
const trimming =
  'footer|byline|meta|credit|toolbar|comments|related|promo|popular|trending|share|social|signup|login';
const trimmings = new RegExp(
  `(^| )((${trimming})(\\b|_)|(?!has|with|no|tag|category)\\S{1,40}[-_](${trimming})( |$))`,
  'i',
);
const content = /(^| )((main|entry|post|article)[-_]?(content|body)|bodyContent)( |$)/i;
const containers = new Set(['div', 'ul', 'ol', 'dl', 'table', 'p', 'aside', 'header', 'section', 'form']);

const integerOf = (text = ''): number | undefined => (/^\d{1,9}$/.test(text) ? Number(text) : undefined);

function roleOfTag(tag: string, attributes: Attributes, parent: string | undefined): Role | undefined {
  const { href, role, start, value, colspan, rowspan } = attributes;
  if (tag === 'a') return href === undefined || /^(mailto|tel):/.test(href) ? undefined : { isLink: true };
  if (tag === 'ol') return { kind: 'list', number: integerOf(start) ?? 1 };
  if (tag === 'li') return { kind: 'item', number: integerOf(value) };
  if (tag === 'table') return { kind: 'table', isLayout: role === 'presentation' || role === 'none' };
  if (tag === 'tr') return { kind: 'row', isHeader: parent === 'thead' };
  if (tag === 'td' || tag === 'th')
    return { kind: 'cell', isHeader: tag === 'th', columns: Number(colspan), rows: Number(rowspan) };
  return /^h[1-6]$/.test(tag) ? { kind: 'heading', level: Number(tag[1]) } : byTag.get(tag);
}

function roleOfNames(tag: string, attributes: Attributes): Role | undefined {
  const { class: classes = '', id = '', role = attributes['epub:type'] } = attributes;
  const purpose = role && byPurpose.get(role.replace('doc-', ''));
  if (purpose) return purpose;
  if (mark.test(classes)) return skipped;
  if (!containers.has(tag) || !(classes || id)) return undefined;
  // A section's id repeats its heading, which may well be "Navigation".
  const names = tag === 'section' || classes.includes('sect') ? classes : `${classes} ${id}`;
  if (content.test(names)) return tag === 'div' ? main : undefined;
  if (furniture.test(names)) return aside;
  return margins.test(names) || trimmings.test(names) ? { region: 'margin' } : undefined;
}

/** The classes are those of common frameworks, whose style sheets are not in the page. */
const isHidden = ({ hidden, class: classes = '' }: Attributes): boolean =>
  (hidden !== undefined && hidden !== 'until-found') ||
  (/(^| )((is-)?hidden|d-none)( |$)/.test(classes) &&
    !/\b(sm|md|lg|xl)[:-](block|flex|grid|inline|table)/.test(classes));

export function roleOfHtml(
  tag: string,
  attributes: Attributes,
  parent: string | undefined,
): Role | undefined {
  const role = roleOfTag(tag, attributes, parent);
  const byName = roleOfNames(tag, attributes);
  if (isHidden(attributes)) return { ...role, ...byName, ...hiddenText };
  return byName ? { ...role, ...byName } : role;
}
