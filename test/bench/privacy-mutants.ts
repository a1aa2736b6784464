/** Faults in the private step of a language model. As a program, audits the one that its first argument names, in a folder. */
import { breakBuild } from '../owners/mutants.ts';

const [gradients, learner, cache, prefix] = [
  'sequence-gradients',
  'private-learner',
  'activation-cache',
  'public-prefix',
].map((name) => `training/src/private/${name}.ts`);
const [sensitivity, epsilon] = [/clipping norms/, /shows ε ≥/];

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
    shows: /frozen/,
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
  const { auditLanguageModel, checkLanguageAudit } = await import(
    '../../scripts/bench/privacy/language-model.ts'
  );
  checkLanguageAudit(await auditLanguageModel(directory));
}
