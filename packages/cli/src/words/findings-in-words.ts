import type { TextSurvey } from '@murmuration/documents';
import { counted } from '@murmuration/system/command';
import { printable } from './text-width.ts';

/** Of each kind, outside `murmur data show`. */
const findingsShown = 3;

const kinds = [
  {
    count: 'leftOut',
    title: 'Left out of training',
    remedy: 'To train on a file unfiltered, pass --include GLOB.',
  },
  {
    count: 'flagged',
    title: 'Only flagged, and trained on',
    remedy: 'To leave these out, edit the file, or pass --exclude GLOB.',
  },
] as const;

/** A paragraph for what is left out, and one for what is only flagged. */
export function findingsInWords(
  { findings = [], findingCounts, uncheckedFiles }: TextSurvey,
  shown: number = findingsShown,
): string[] {
  const paragraphs = kinds.flatMap(({ count, title, remedy }) => {
    const known = findings.filter(({ isLeftOut }) => isLeftOut === (count === 'leftOut'));
    const total = findingCounts?.[count] ?? known.length;
    const lines = known
      .slice(0, shown)
      .map(({ path, where, what }) => printable(`${path}, ${where}: ${what}`));
    const others = [...new Set(known.slice(shown).map(({ what }) => what))].join(', ');
    if (total > lines.length)
      lines.push(`and ${total - lines.length} more${others && ` (${others}): see \`murmur data show\``}`);
    if (count === 'leftOut' && known.some(({ isContact }) => isContact))
      lines.push('To train on contact details, pass --contact-details.');
    return total === 0 ? [] : [[`${title} (${total}):`, ...lines, remedy].join('\n  ')];
  });
  return uncheckedFiles
    ? [
        ...paragraphs,
        `This preview did not search ${counted(uncheckedFiles, 'file')} for credentials. A peer and \`murmur data show\` search all.`,
      ]
    : paragraphs;
}
