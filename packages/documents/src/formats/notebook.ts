import { jsonBytesMax } from '../defaults.ts';
import { LeftOut } from '../errors.ts';
import { parseJson } from '../parse-json.ts';
import { type Format, textFormat } from './format.ts';

interface Cell {
  readonly cell_type: string;
  readonly source: string | readonly string[];
}

/** What people wrote, as Markdown: text, and code between fences. What the code printed is no part of it. */
export const notebook: Format = textFormat({
  name: 'Jupyter',
  matches: ({ extension }) => extension === '.ipynb',
  async *read({ text }) {
    const { cells = [] } = parseJson((await text.whole(jsonBytesMax)).toString()) as {
      cells?: readonly Cell[];
    };
    const written = cells
      .map(({ cell_type: kind, source }) => ({ kind, source: [source].flat().join('').trim() }))
      .filter(({ source }) => source !== '')
      .map(({ kind, source }) => (kind === 'code' ? `\`\`\`\n${source}\n\`\`\`\n` : `${source}\n`));
    if (written.length === 0) throw new LeftOut('a notebook without text', { code: 'no-text' });
    yield { bytes: Buffer.from(written.join('\n')) };
  },
});
