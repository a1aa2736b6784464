/** The table that `npm run simulator-tables` writes and a test compares. */
import { mutants } from '../../test/mutants/mutants.ts';

/** `test/mutants/MUTANTS.md`. */
export const mutantTable = (seeds: Readonly<Record<string, number>>): string =>
  [
    '# Broken builds\n\nWritten by `npm run simulator-tables`.\n',
    '| broken build | breaks | functions replaced | caught by |',
    '| --- | --- | --- | --- |',
    ...mutants.map(({ name, breaks, replacements, plan }) => {
      const points = replacements.map((point) => `\`${point.name}\` of \`${point.module}\``);
      return `| ${name} | ${breaks} | ${points.join(', ') || 'none: one of `mutantCases`'} | \`${plan}\` seed ${seeds[name]} |`;
    }),
    '',
  ].join('\n');
