import { posix } from 'node:path';
import { LeftOut } from '../../errors.ts';
import type { Format } from './format.ts';
import { textOfHtml } from './html.ts';
import { parseXml } from './markup-parser.ts';
import { namesInZip, readZip } from './zip-files.ts';

const container = 'META-INF/container.xml';
const encryption = 'META-INF/encryption.xml';

/** The attributes of all elements of some names, in order. */
function elementsIn(
  xml: string,
  ...names: readonly string[]
): { name: string; attributes: Record<string, string> }[] {
  const found: { name: string; attributes: Record<string, string> }[] = [];
  parseXml(xml, {
    onopentag(prefixed, attributes) {
      const name = prefixed.replace(/^.*:/, '');
      if (names.includes(name)) found.push({ name, attributes });
    },
  });
  return found;
}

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

export const epub: Format = {
  name: 'EPUB',
  matches: async (file) => (await namesInZip(file)).includes(container),
  async read(file) {
    const about = await readZip(file, (name) => name === container || name === encryption);
    const [root] = elementsIn(about.get(container) ?? '', 'rootfile');
    const packagePath = root?.attributes['full-path'] ?? '';
    const packages = await readZip(file, (name) => name === packagePath);
    const chapters = chaptersIn(packagePath, packages.get(packagePath) ?? '');
    const locked = elementsIn(about.get(encryption) ?? '', 'CipherReference');
    if (locked.some(({ attributes }) => chapters.has(pathOf('', attributes.URI))))
      throw new LeftOut('a DRM-protected book');
    const pages = await readZip(file, (name) => chapters.has(name));
    const text = Array.from(chapters)
      .map((chapter) => textOfHtml(pages.get(chapter) ?? ''))
      .filter(Boolean)
      .join('\n');
    if (text === '') throw new LeftOut('a book without text');
    return text;
  },
};
