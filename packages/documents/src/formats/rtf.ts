import { markupBytesMax } from '../defaults.ts';
import { LeftOut } from '../errors.ts';
import { releasedRtf } from '../identity/rtf.ts';
import { blocksOfRtf } from '../structure/rtf-blocks.ts';
import { wholeText } from './block-texts.ts';
import type { Format } from './format.ts';

const signature = '{\\rtf';

export const rtf: Format = {
  name: 'RTF',
  matches: ({ head, extension }) =>
    head.subarray(0, extension === '.rtf' ? undefined : signature.length).includes(signature),
  async *read(file, options) {
    const source = (await file.whole(markupBytesMax)).toString('latin1');
    if (!source.startsWith(signature))
      throw new LeftOut(`invalid RTF: remove what precedes \`${signature}\`, or save it again`);
    yield wholeText(blocksOfRtf(source, options.findings), options, () => releasedRtf(source));
  },
};
