/** What a check found of a model's gradients, in words. */
import type { inspectFile } from '@murmuration/engine';

type Inspection = Awaited<ReturnType<typeof inspectFile>>;
type Gradient = Inspection['gradients'][number];

/** Of the names that one line gives, whoever wants more asks for JSON. */
const namesMax = 5;

/** Lines about gradients that are wrong or uncertain. */
const oddMax = 20;

/** Names that differ in their numbers only, as a layer's in each layer, are one entry. */
export function namesInShort(names: readonly string[]): string {
  const alike = Map.groupBy(names, (name) => name.replaceAll(/\d+/g, '*'));
  const entries = [...alike].map(([pattern, [first = '', ...others]]) =>
    others.length === 0 ? first : `${pattern} (${others.length + 1})`,
  );
  const shown = entries.slice(0, namesMax);
  const more = [...alike.values()].slice(namesMax).reduce((sum, each) => sum + each.length, 0);
  return more === 0 ? shown.join(', ') : `${shown.join(', ')} and ${more} more`;
}

function percent(share: number): string {
  const hundredths = 100 * share;
  return `${hundredths.toFixed(hundredths >= 10 ? 0 : hundredths >= 0.1 ? 1 : 2)} %`;
}

const isTooSmall = ({ verdict, norm }: Gradient): boolean => verdict === 'no-gradient' && norm > 0;

function oddLine({ parameter, verdict, relativeError, unresolved, norm }: Gradient): string {
  const off = `differs from finite differences by ${percent(relativeError)}`;
  if (verdict === 'uncertain')
    return unresolved === undefined
      ? `${parameter}: uncertain, ${off} in a first check, and time ran out`
      : `${parameter}: uncertain, ${off}, and non-differentiable points (kinks) may account for ${percent(unresolved)}`;
  if (norm === 0) return `${parameter}: wrong, the gradient is zero but the loss changes`;
  return `${parameter}: wrong, ${Number.isFinite(relativeError) ? off : 'the gradient or the loss is NaN or infinite'}`;
}

/** What is known of parameters that were not checked by themselves, by the smallest group that they were moved with. */
function uncheckedLines({ gradients, unchecked, together }: Inspection): readonly string[] {
  const groups = Map.groupBy(unchecked, (name) =>
    together.findLast(({ parameters }) => parameters.includes(name)),
  );
  const agreeing = [...groups].flatMap(([group, names]) => (group?.verdict === 'agrees' ? names : []));
  const lines = [...groups].flatMap(([group, names]) => {
    if (!group) return [`${names.length} not checked, time ran out: ${namesInShort(names)}`];
    if (group.verdict === 'agrees') return [];
    return [
      `${names.length} uncertain, time ran out (checked as a group, they differ by ${percent(group.relativeError)}): ${namesInShort(names)}`,
    ];
  });
  return agreeing.length === 0
    ? lines
    : [
        `${agreeing.length}${gradients.length > 0 ? ' others' : ''} agree when checked in groups (--thorough checks each one)`,
        ...lines,
      ];
}

/** The first line counts; the others say what is not as it should be, or not known. */
export function gradientReport(found: Inspection): readonly string[] {
  const { gradients } = found;
  const count = (verdict: Gradient['verdict']): number =>
    gradients.filter((gradient) => gradient.verdict === verdict).length;
  const small = gradients.filter(isTooSmall).map(({ parameter }) => parameter);
  const without = gradients
    .filter((gradient) => gradient.verdict === 'no-gradient' && !isTooSmall(gradient))
    .map(({ parameter }) => parameter);
  const parts =
    gradients.length === 0
      ? ['none was checked individually']
      : [`${count('agrees')} agree with finite differences`];
  if (without.length > 0) parts.push(`${without.length} had no gradient on these samples`);
  if (small.length > 0) parts.push(`${small.length} too small to be checked`);
  if (count('uncertain') > 0) parts.push(`${count('uncertain')} uncertain`);
  if (count('wrong') > 0) parts.push(`${count('wrong')} wrong`);
  const odd = gradients.filter(({ verdict }) => verdict === 'wrong' || verdict === 'uncertain');
  const lines = [
    ...odd.slice(0, oddMax).map(oddLine),
    ...(odd.length > oddMax ? [`and ${odd.length - oddMax} more`] : []),
    ...(without.length > 0 ? [`no gradient: ${namesInShort(without)}`] : []),
    ...(small.length > 0 ? [`too small: ${namesInShort(small)}`] : []),
    ...uncheckedLines(found),
  ];
  return [parts.join(', '), ...lines.map((line) => `  ${line}`)];
}
