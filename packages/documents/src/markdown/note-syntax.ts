/** Rewrites what Obsidian, Logseq, GitHub and site generators add to Markdown. */

const code = /(^[ \t]*(?:- )?```[^`\n]*\n[\s\S]*?(?:```|$(?!\n))|`[^`\n]+`)/m;

/** Other properties are their author's facts. */
const settings = String.raw`id|collapsed|tags|alias|title|icon|public|heading|filters|template[\w-]*|background-color|(?:created|updated)-at|(?:card|query|hl|ls|logseq)[-.][\w.-]+`;

const rewrites: Readonly<Record<string, readonly [pattern: RegExp, replacement: string]>> = {
  drawer: [/^[ \t]*:(?:LOGBOOK|PROPERTIES):\n(?:.*\n){0,200}?[ \t]*:END:\n?/gm, ''],
  setting: [new RegExp(String.raw`^[ \t]*(?:- )?(?:${settings})::(?: .*)?$\n?`, 'gm'), ''],
  property: [/^([ \t]*(?:- )?[\p{L}\d_-]+):: /gmu, '$1: '],
  container: [/^[ \t]*(?:(?:- )?#\+(?:BEGIN|END)_.*|:{3,} ?\w*|!!! \w+|\[TOC\])/gm, ''],
  embed: [
    /!\[\[[^[\]\n]+\]\]|\{\{(?:[<%]|embed|query|video|youtube|renderer|tweet)[^{}\n]*\}\}|\{[%:#][^{}\n]*\}/g,
    '',
  ],
  blockId: [/(?:^| )\^[a-z\d-]{4,}$|(?<!\]\(?)\(\([\da-f-]{36}\)\)/gim, ''],
  aliasedLink: [/\[\[[^[\]|\n]+\|([^[\]\n]+)\]\]/g, '$1'],
  sectionLink: [/\[\[([^[\]#\n]*)#(?:\^[\w-]+|([^[\]\n]+))\]\]/g, '$1 $2'],
  link: [/#?\[\[([^[\]\n]+)\]\](?!\()/g, '$1'],
  callout: [/(?<=> ?)\[![\w-]+\][+-]?(.*)/g, '$1  '],
  tags: [/^(?:#[\p{L}][\p{L}\d/_-]*(?: |$))+$/gmu, ''],
  highlight: [/(?<![\w=^])(==|\^\^)(?=[^\s=^])([^\n=^]+)\1/g, '$2'],
  footnote: [/^\[\^[^[\]\s]+\]: /gm, '\n'],
  footnoteMark: [/\[\^[^[\]\s]+\]/g, ''],
  inlineFootnote: [/\^\[([^[\]\n]+)\]/g, ' ($1)'],
  formula: [/^\$\$[^$]+\$\$$/gm, ''],
  openTask: [/(?<=[-*+] )\[ \] /g, '☐ '],
  doneTask: [/(?<=[-*+] )\[x\] /gi, '☑ '],
};

const rewritten = (prose: string): string =>
  Object.values(rewrites).reduce((text, [pattern, replacement]) => text.replace(pattern, replacement), prose);

export const withoutNoteSyntax = (markdown: string): string =>
  markdown
    .split(code)
    .map((part, at) => (at % 2 === 0 ? rewritten(part) : part))
    .join('');
