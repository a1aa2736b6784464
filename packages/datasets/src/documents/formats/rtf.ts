import { markupBytesMax } from '../../defaults.ts';
import { releasedRtf } from '../released/rtf.ts';
import { blocksOfRtf } from '../structure/rtf-blocks.ts';
import { wholeText } from './block-texts.ts';
import type { Format } from './format.ts';

export const rtf: Format = {
  name: 'RTF',
  matches: ({ head }) => head.toString('latin1', 0, 5) === '{\\rtf',
  async *read(file, options) {
    const source = (await file.whole(markupBytesMax)).toString('latin1');
    yield wholeText(blocksOfRtf(source, options.findings), options, () => releasedRtf(source));
  },
};
