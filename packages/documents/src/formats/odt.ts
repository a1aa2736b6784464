import { releasedOdt } from '../identity/odt.ts';
import { blocksOfOdt } from '../structure/odt-blocks.ts';
import { wholeText } from './block-texts.ts';
import type { Format } from './format.ts';
import { namesInZip, readZip } from './zip-files.ts';

const part = 'content.xml';
const styles = 'styles.xml';

export const odt: Format = {
  name: 'OpenDocument',
  async matches(file) {
    if (!(await namesInZip(file)).includes(part)) return false;
    const files = await readZip(file, (name) => name === 'mimetype');
    return files.get('mimetype')?.startsWith('application/vnd.oasis.opendocument.text') === true;
  },
  async *read(file, options) {
    const files = await readZip(file, (name) => name === part || name === styles);
    const content = files.get(part) ?? '';
    const blocks = blocksOfOdt(content, files.get(styles) ?? '', options.findings);
    yield wholeText(blocks, options, () => releasedOdt(content));
  },
};
