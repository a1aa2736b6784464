/** Faults in the private step of a language model. As a program, audits the one that its first argument names, in a folder. */
import { breakBuild } from '../owners/mutants.ts';

const [gradients, learner, cache, prefix] = [
  'sequence-gradients',
  'private-learner',
  'activation-cache',
  'public-prefix',
].map((name) => `training/src/private/${name}.ts`);
const [sensitivity, frozen, epsilon] = [/clipping norms/, /frozen/, /shows ε ≥/];

export const privacyMutants = [
  {
    name: 'no clipping',
    shows: sensitivity,
    edits: [[gradients, 'clipFactor(own, trained, unitNorm)', '1']],
  },
  { name: 'too little noise', shows: epsilon, edits: [[learner, 'noise * unitNorm', '$& / 30']] },
  {
    name: 'an adapter without noise',
    shows: epsilon,
    edits: [[learner, 'addNoise(sum, trained', '$&.slice(1)']],
  },
  {
    name: 'a frozen A that learns without noise',
    shows: frozen,
    edits: [
      [gradients, 'withOnly(runModel, trained),', 'runModel,'],
      [
        gradients,
        'clipFactor(own, trained, unitNorm), trained',
        'clipFactor(own, trained, unitNorm), [{ start: 0, end: own.length }]',
      ],
      [learner, 'sum.fill(0, done, start);', ''],
    ],
  },
  {
    name: 'a cache that mixes up units',
    shows: sensitivity,
    edits: [
      [
        cache,
        '(this.has(sample) && this.#entries.get(sample.unit)?.values)',
        '[...this.#entries.values()].find((each) => each.sample.tokens.length === sample.tokens.length)?.values',
      ],
    ],
  },
  {
    name: "a prefix with a unit's word",
    shows: sensitivity,
    edits: [
      [
        prefix,
        'const start = lengthIn(sequence);',
        '$& if (start && sequence !== prefix) prefix.word ??= sequence.tokens[start];',
      ],
      [
        prefix,
        'passOf(prefix)',
        'passOf({ ...prefix, tokens: prefix.tokens.map((token) => prefix.word ?? token) })',
      ],
    ],
  },
];

if (import.meta.main) {
  const [name, directory] = process.argv.slice(2);
  const mutant = privacyMutants.find((each) => each.name === name);
  if (mutant) breakBuild(mutant);
  const audit = await import('../../scripts/bench/privacy/language-model.ts');
  const trained = (rounds?: number) => audit.trainOnCanaries(directory, rounds);
  // A mutant must be caught by one figure, so only that is measured.
  const measures = new Map([
    [sensitivity, async () => ({ sensitivity: await audit.sensitivityOf(await trained(0)) })],
    [frozen, async () => ({ thawed: audit.thawedIn(await trained(2)) })],
    [epsilon, async () => audit.guessCanaries(await trained())],
  ]);
  audit.checkLanguageAudit(
    mutant
      ? { sensitivity: 0, thawed: 0, lowerBound: 0, ...(await measures.get(mutant.shows)()) }
      : await audit.auditLanguageModel(directory),
  );
}
