/** The suite `owners`: random sequences on whole peers, and then the same sequences on each mutant until one fails. */
import { generate } from '../../test/owners/generate.ts';
import { editedSources, type OwnerMutant, ownerMutants } from '../../test/owners/mutants.ts';
import {
  actionVariants,
  allowedPairs,
  formatSequence,
  type Invariant,
  invariants,
  parseSequence,
  type Sequence,
} from '../../test/owners/sequence.ts';
import { shrink } from '../../test/owners/shrink.ts';
import { withWorker } from './owner-worker.ts';

/** Each costs about twenty sequences. */
const shrunkMax = 3;
const progressEvery = 50;

export interface OwnersSelection {
  /** Without `only`, it skips the mutants, and need not exercise everything. */
  readonly seeds?: { readonly from: number; readonly to: number } | undefined;
  /** The name of a mutant. */
  readonly only?: string | undefined;
}

interface Report {
  readonly summary: Record<
    'sequences' | 'pairs' | 'pairsAllowed' | 'violations' | 'mutants' | 'mutantsCaught',
    number
  >;
  readonly isBroken: boolean;
}

const commandOf = (sequence: Sequence, mutant?: string): string =>
  `npm run -s simulate -- --suite owners${mutant ? ` --only '${mutant}'` : ''} --replay '${formatSequence(sequence)}'`;

/** Prints every step and event. Returns whether all invariants held. */
export async function replay(text: string, mutant: string | undefined): Promise<boolean> {
  const sequence = parseSequence(text);
  const { trace, violation } = await withWorker({ mutant, hasStacks: true }, (run) => run(sequence));
  console.log(
    [
      ...trace,
      violation ? `BROKEN ${violation.invariant}: ${violation.problem}` : 'All invariants hold.',
    ].join('\n'),
  );
  return !violation;
}

/** Only a violation of the mutant's own invariant counts. */
const catchMutant = (
  { name, breaks, caughtBy, needs }: OwnerMutant,
  sequences: readonly Sequence[],
): Promise<boolean> =>
  withWorker({ mutant: name }, async (run) => {
    const candidates = sequences.filter(({ features }) => !needs || features.includes(needs));
    for (const sequence of [parseSequence(caughtBy), ...candidates]) {
      const { violation } = await run(sequence);
      if (violation?.invariant !== breaks) continue;
      console.error(`mutant caught: ${name} (${violation.problem})\n  ${commandOf(sequence, name)}`);
      return true;
    }
    console.error(`BROKEN mutant not caught: ${name}`);
    return false;
  });

const explain = (sequence: Sequence, invariant: Invariant): Promise<void> =>
  withWorker({}, async (run) => {
    const short = await shrink(
      sequence,
      async (each) => (await run(each)).violation?.invariant === invariant,
    );
    console.error(`seed ${sequence.seed}, shrunk to ${short.steps.length} steps:\n  ${commandOf(short)}`);
  });

export async function runOwners({ seeds, only }: OwnersSelection, workers: number): Promise<Report> {
  const { from, to } = seeds ?? { from: 0, to: 999 };
  const all = Array.from({ length: to - from + 1 }, (_, at) => generate(from + at));
  const mutants = ownerMutants.filter(({ name }) => (only ? name === only : !seeds));
  for (const mutant of mutants) editedSources(mutant);
  const [mutantsLeft, sequencesLeft] = [mutants.values(), (only ? [] : all).values()];
  const [exercised, failed] = [new Set<string>(), new Map<Sequence, Invariant>()];
  let [sequences, mutantsCaught] = [0, 0];
  const work = async (): Promise<void> => {
    for (const mutant of mutantsLeft) if (await catchMutant(mutant, all)) mutantsCaught++;
    await withWorker({}, async (run) => {
      for (const sequence of sequencesLeft) {
        const { violation, exercised: names } = await run(sequence);
        for (const name of names) exercised.add(name);
        if (++sequences % progressEvery === 0)
          console.error(`${sequences} of ${all.length} sequences, ${Math.round(process.uptime())} s`);
        if (!violation) continue;
        failed.set(sequence, violation.invariant);
        console.error(`BROKEN ${violation.invariant}: ${violation.problem}\n  ${commandOf(sequence)}`);
      }
    });
  };
  await Promise.all(Array.from({ length: workers }, work));
  for (const failure of [...failed].slice(0, shrunkMax)) await explain(...failure);
  const pairs = allowedPairs.map(({ features }) => features.join('+'));
  const actions = Object.entries(actionVariants).flatMap(([action, variants]) =>
    variants.map((each) => `${action} ${each}`.trim()),
  );
  const idle =
    seeds || only ? [] : [...pairs, ...actions, ...invariants].filter((name) => !exercised.has(name));
  for (const name of idle) console.error(`BROKEN never exercised: ${name}`);
  return {
    summary: {
      sequences,
      pairs: pairs.filter((pair) => exercised.has(pair)).length,
      pairsAllowed: pairs.length,
      violations: failed.size,
      mutants: mutants.length,
      mutantsCaught,
    },
    isBroken: failed.size + idle.length > 0 || mutantsCaught < mutants.length,
  };
}
