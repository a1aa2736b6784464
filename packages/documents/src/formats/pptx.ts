import { posix } from 'node:path';
import { elementsIn } from '../content/markup-parser.ts';
import { BlockBuilder } from '../structure/block-builder.ts';
import { addSlide } from '../structure/slide-blocks.ts';
import { wholeText } from './block-texts.ts';
import type { Format } from './format.ts';
import { namesInZip, readZip } from './zip-files.ts';

const presentation = 'ppt/presentation.xml';
const parts =
  /^ppt\/((_rels\/)?presentation|slides\/|notesSlides\/|comments\/|diagrams\/data).*\.(xml|rels)$/;
/** Parts that belong to a slide, by the type of their relationship. */
const attached = new Map([
  ['diagramData', {}],
  ['notesSlide', { hidden: 'speaker notes' }],
  ['comments', { hidden: 'comment' }],
]);

function relationshipsOf(part: string, files: ReadonlyMap<string, string>) {
  const { dir, base } = posix.parse(part);
  return elementsIn(files.get(`${dir}/_rels/${base}.rels`) ?? '', 'Relationship').map(
    ({ attributes: { Id, Type = '', Target = '' } }) => ({
      id: Id,
      type: posix.basename(Type),
      path: posix.resolve('/', dir, Target).slice(1),
    }),
  );
}

export const pptx: Format = {
  name: 'PowerPoint',
  matches: async (file) => (await namesInZip(file)).includes(presentation),
  async *read(file, options) {
    const files = new Map(await readZip(file, (name) => parts.test(name)));
    const once = (path: string): string => {
      const xml = files.get(path) ?? '';
      files.delete(path);
      return xml;
    };
    const paths = new Map(relationshipsOf(presentation, files).map(({ id, path }) => [id, path]));
    const slides = elementsIn(once(presentation), 'sldId').flatMap(
      ({ attributes }) => paths.get(attributes['r:id']) ?? [],
    );
    const blocks = [...new Set(slides)].flatMap((slide, at) => {
      const builder = new BlockBuilder(options.findings, () => `slide ${at + 1}`);
      const others = relationshipsOf(slide, files).flatMap(({ type, path }) => {
        const role = attached.get(type);
        return role ? { role, xml: once(path) } : [];
      });
      addSlide(builder, once(slide), others);
      const all = builder.end();
      // Shapes are stored from back to front. A slide without a title is not about the previous one's.
      const title = all.find(({ kind, level }) => kind === 'heading' && level === 1);
      const rest = all.filter((block) => block !== title);
      return all.length > 0
        ? [title ?? ({ kind: 'heading', level: 1, text: `Slide ${at + 1}` } as const), ...rest]
        : [];
    });
    yield wholeText(blocks, options);
  },
};
