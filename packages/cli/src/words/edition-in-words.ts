import type { EditionReport, PartReport } from '@murmuration/run';
import { counted, formatBytes, formatCount } from '@murmuration/system/command';
import type { StatusRow } from './status-rows.ts';

const sizeInWords = ({ parameters, bytes }: EditionReport['sizes']['whole']): string =>
  `${formatCount(parameters)} parameters (${formatBytes(bytes)})`;

export const editionRows = ({
  name,
  edition,
  sizes,
  parts,
}: Omit<EditionReport, 'link'>): readonly StatusRow[] => [
  { name: 'model', parts: [name, counted(parts.length, 'part'), sizeInWords(sizes.whole)] },
  { name: 'trunk', parts: [sizeInWords(sizes.trunk), 'frozen'] },
  { name: 'each part', parts: [sizeInWords(sizes.part)] },
  { name: 'edition', parts: [edition] },
];

/** Where a part's weights are. */
export const copiesInWords = ({ isHere, keepers }: Pick<PartReport, 'isHere' | 'keepers'>): string =>
  [...(isHere ? ['here'] : []), ...(keepers.length > 0 ? [counted(keepers.length, 'keeper')] : [])].join(
    ', ',
  ) || 'none online';

/** Which part of a model answers. */
export const partInWords = ({
  part,
  round,
}: {
  readonly part: string;
  readonly round?: number | undefined;
}): string =>
  part === 'trunk' ? 'the trunk alone' : `part ${part}${round === undefined ? '' : `, round ${round}`}`;
