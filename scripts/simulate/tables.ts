/** The tables that `npm run simulator-tables` writes and tests compare. */
import { plans } from '@murmuration/simulator';
import { mutants } from '../../test/mutants/mutants.ts';

const head = (title: string, about: string): string => `# ${title}\n\n${about}\n`;

/** `packages/simulator/SCENARIOS.md`. */
export const scenarioTable = (): string =>
  [
    head('Scenarios', 'Written by `npm run simulator-tables`.'),
    '| scenario | what happens |',
    '| --- | --- |',
    ...plans.map(({ name, about }) => `| \`${name}\` | ${about} |`),
    '',
  ].join('\n');

/** `test/mutants/MUTANTS.md`. */
export const mutantTable = (seeds: Readonly<Record<string, number>>): string =>
  [
    head('Broken builds', 'Written by `npm run simulator-tables`.'),
    '| broken build | breaks | functions replaced | caught by |',
    '| --- | --- | --- | --- |',
    ...mutants.map(({ name, breaks, replacements, plan }) => {
      const points = replacements.map((point) => `\`${point.name}\` of \`${point.module}\``);
      return `| ${name} | ${breaks} | ${points.join(', ') || 'none: one of `mutantCases`'} | \`${plan}\` seed ${seeds[name]} |`;
    }),
    '',
  ].join('\n');
