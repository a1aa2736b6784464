/** Which part of a model answers. */
export const partInWords = ({
  part,
  round,
}: {
  readonly part: string;
  readonly round?: number | undefined;
}): string =>
  part === 'trunk' ? 'the trunk alone' : `part ${part}${round === undefined ? '' : `, round ${round}`}`;
