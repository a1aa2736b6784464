/** Short text amid menus is boilerplate too, as in jusText (Pomikálek 2011): teasers, labels, dates, legal notices. */
import type { Block } from '../content/blocks.ts';
import { boilerplate } from './defaults.ts';

const isAside = ({ kind }: Block): boolean => kind === 'aside';

function isContent(run: readonly Block[]): boolean {
  const bytes = run.reduce(
    (sum, { kind, text }) => sum + (kind === 'heading' ? 0 : Buffer.byteLength(text)),
    0,
  );
  return bytes >= boilerplate.contentBytesMin || run.some(({ kind }) => kind === 'row' || kind === 'code');
}

/** A page without longer content stays as it is. */
export function withBoilerplateAside(blocks: readonly Block[]): readonly Block[] {
  const ends = [...blocks.flatMap((block, at) => (isAside(block) ? at : [])), blocks.length];
  const runs = ends.map((end, at) => ({ end, run: blocks.slice((ends[at - 1] ?? -1) + 1, end) }));
  if (!runs.some(({ run }) => isContent(run))) return blocks;
  return runs.flatMap(({ end, run }) => {
    const around = blocks.slice(Math.max(end - run.length - boilerplate.reach, 0), end + boilerplate.reach);
    const isTitled = run.some(({ kind, level }) => kind === 'heading' && level === 1);
    const stays = isTitled || isContent(run) || around.filter(isAside).length < boilerplate.asidesMin;
    const judged = run.map(
      (block): Block => (stays || block.kind === 'heading' ? block : { kind: 'aside', text: block.text }),
    );
    return [...judged, ...blocks.slice(end, end + 1)];
  });
}
