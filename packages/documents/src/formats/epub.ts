import { posix } from 'node:path';
import { elementsIn, parseXml } from '../content/markup-parser.ts';
import { LeftOut } from '../errors.ts';
import { releasedHtml } from '../identity/html.ts';
import { BlockBuilder } from '../structure/block-builder.ts';
import { htmlParser } from '../structure/html-parser.ts';
import { StyleSheet } from '../structure/style-sheet.ts';
import { wholeText } from './block-texts.ts';
import type { Format } from './format.ts';
import { namesInZip, readZip } from './zip-files.ts';

const container = 'META-INF/container.xml';
const encryption = 'META-INF/encryption.xml';

/** Names in a package are addresses, relative to it. */
function pathOf(folder: string, href = ''): string {
  try {
    return posix.join(folder, decodeURIComponent(href.replace(/#.*/, '')));
  } catch {
    return posix.join(folder, href);
  }
}

/** The chapters in the order of the book, each once. */
function chaptersIn(packagePath: string, xml: string): ReadonlySet<string> {
  const elements = elementsIn(xml, 'item', 'itemref');
  const items = new Map(
    elements
      .filter(({ name }) => name === 'item')
      .map(({ attributes }) => [attributes.id, pathOf(posix.dirname(packagePath), attributes.href)]),
  );
  return new Set(
    elements
      .filter(({ name, attributes }) => name === 'itemref' && attributes.linear !== 'no')
      .flatMap(({ attributes }) => items.get(attributes.idref) ?? []),
  );
}

function titleIn(xml: string): string {
  let title = '';
  let isTitle = false;
  parseXml(xml, {
    onopentag(name) {
      isTitle = name === 'dc:title' && title === '';
    },
    ontext(text) {
      if (isTitle) title += text;
    },
  });
  return title;
}

export const epub: Format = {
  name: 'EPUB',
  matches: async (file) => (await namesInZip(file)).includes(container),
  async *read(file, options) {
    const about = await readZip(file, (name) => name === container || name === encryption);
    const [root] = elementsIn(about.get(container) ?? '', 'rootfile');
    const packagePath = root?.attributes['full-path'] ?? '';
    const packages = await readZip(file, (name) => name === packagePath);
    const chapters = chaptersIn(packagePath, packages.get(packagePath) ?? '');
    const locked = elementsIn(about.get(encryption) ?? '', 'CipherReference');
    if (locked.some(({ attributes }) => chapters.has(pathOf('', attributes.URI))))
      throw new LeftOut('a DRM-protected book');
    const files = await readZip(file, (name) => chapters.has(name) || name.endsWith('.css'));
    const pages = Array.from(chapters, (chapter) => files.get(chapter) ?? '');
    const styles = new StyleSheet();
    for (const [name, css] of files) if (!chapters.has(name)) styles.add(css);
    const builder = new BlockBuilder(options.findings);
    builder.entitle(titleIn(packages.get(packagePath) ?? ''));
    for (const page of pages) htmlParser(builder, { styles }).end(page);
    const blocks = builder.end();
    if (blocks.length === 0) throw new LeftOut('a book without text', { code: 'no-text' });
    yield wholeText(blocks, options, () => pages.map(releasedHtml).filter(Boolean).join('\n'));
  },
};
