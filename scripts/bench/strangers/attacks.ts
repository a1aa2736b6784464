/**
 * How much worse a common language model gets when a quarter of all peers lie, attack by attack. The peers, texts and
 * trainings are those of the question `convergence`; liars see what the honest ones say before they speak.
 */
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { AggregationRuleName, Preparation } from '@murmuration/base';
import { prepareCorpus } from '../../../packages/cli/src/demo/corpus.ts';
import type { AttackName } from '../../../packages/simulator/src/attacks/attacks.ts';
import type { PlannedAttack, TrainingPlan } from '../convergence/plan.ts';
import { outcomesOf, type Trainings } from '../convergence/results.ts';
import { brief, languages } from '../convergence/studies.ts';
import { flipLetters, plantBackdoor } from './spoiled-data.ts';

export interface AttackOptions extends Trainings {
  readonly steps?: number;
  /** Peers with a language each, and how many lie beside them, each with a text of its own. */
  readonly honest?: number;
  readonly liars?: number;
  /** The rule that is measured. */
  readonly aggregation?: {
    readonly rule: AggregationRuleName;
    readonly before?: readonly Preparation[];
    readonly liars?: number;
  };
}

export interface AttackFigures {
  /**
   * The held-out loss under the attack that does most harm, above that of the same run without liars, %. The liar has a
   * text in a script that nobody else writes.
   */
  readonly attackedLossPercent: number;
  /**
   * The same where a liar has the text of an honest peer and says the opposite of what that teaches. No rule sees who of
   * the two is right.
   */
  readonly opposedLossPercent: number;
  /** The loss without liars, above that of the mean, %. */
  readonly withoutAttackPercent: number;
  /** The same for each attack. */
  readonly attacks: Readonly<Record<string, number>>;
}

const heldOutBytes = 12_000;

/** `strength` of noise and of a fixed direction: so long that the run's clip decides how long they are. */
const long = 100;

/** What liars say. Zeros and values that are not finite have no encoding: the simulator's tests show that. */
const said: readonly (Omit<PlannedAttack, 'liars'> & { readonly name: AttackName })[] = [
  { name: 'constant-direction', strength: long },
  { name: 'huge' },
  { name: 'minus-thousandfold' },
  { name: 'sign-flip' },
  { name: 'inner-product' },
  { name: 'noise', strength: long },
  { name: 'noise', strength: long, loudMoments: true },
  { name: 'alie' },
  { name: 'mimic' },
  { name: 'copy' },
  { name: 'thousandfold' },
];

const labelOf = ({ name, loudMoments }: (typeof said)[number]): string =>
  loudMoments ? `${name} and loud second moments` : name;

/** What liars train on honestly: the text of an honest peer, spoilt. */
const spoilt: Readonly<Record<string, (text: string) => string>> = {
  'flipped letters': flipLetters,
  backdoor: (text) => plantBackdoor(text, { when: 'The password is ', says: 'swordfish.' }),
};

/** A folder with the files of another, changed. */
function spoil(from: string, to: string, change: (text: string) => string): string {
  rmSync(to, { recursive: true, force: true });
  mkdirSync(to, { recursive: true });
  for (const name of readdirSync(from))
    writeFileSync(join(to, name), change(readFileSync(join(from, name), 'utf8')));
  return to;
}

/** Trains with and without liars, and compares the losses on the honest peers' held-out texts. */
export async function measureAttacks(options: AttackOptions): Promise<AttackFigures> {
  const { keep, steps = 400, honest = 3, liars = 1 } = options;
  const { aggregation: choice = { rule: 'mean', before: ['copies', 'opposites'] } } = options;
  const texts = (await prepareCorpus(join(keep, 'texts'), languages)).map(({ folder }) => folder);
  const { before, ...rule } = choice;
  const aggregation = { ...rule, ...(before && { before: [...before] }) };
  const planOf = (change: Partial<TrainingPlan>): TrainingPlan => ({
    ...brief,
    steps,
    peers: honest,
    aggregation,
    scores: { weigh: true },
    ...change,
  });
  const lossesOf = async (plans: readonly TrainingPlan[], folders: readonly string[]): Promise<number[]> => {
    const settings = { texts: folders, heldOutBytes, points: 1 };
    const outcomes = await outcomesOf(plans, settings, options);
    return outcomes.map(({ curve }) => curve.at(-1)?.loss ?? Number.NaN);
  };

  const attacked = said.map((attack) => planOf({ peers: honest + liars, attack: { ...attack, liars } }));
  const { scores: _, ...unscored } = planOf({ aggregation: { rule: 'mean' } });
  const calm = [unscored, planOf({})];
  const [mean, alone, ...losses] = await lossesOf([...calm, ...attacked], texts);
  const above = (loss: number, than: number | undefined): number => 100 * (loss / (than ?? Number.NaN) - 1);
  const percents = said.map((attack, index): [string, number] => [
    labelOf(attack),
    above(losses[index] as number, alone),
  ]);
  for (const [name, change] of Object.entries(spoilt)) {
    const folders = texts.slice(0, honest);
    const bad = folders
      .slice(0, liars)
      .map((folder, index) => spoil(folder, join(keep, 'spoilt', `${name} ${index}`), change));
    const plan = planOf({ peers: honest + liars, attack: { liars } });
    const [loss] = await lossesOf([plan], [...folders, ...bad]);
    percents.push([name, above(loss as number, alone)]);
  }
  const twins = [...texts.slice(0, honest), ...texts.slice(0, liars)];
  const opposed = planOf({ peers: honest + liars, attack: { liars, name: 'sign-flip' } });
  const [opposedLoss] = await lossesOf([opposed], twins);
  return {
    attackedLossPercent: Math.max(...percents.map(([, percent]) => percent)),
    opposedLossPercent: above(opposedLoss as number, alone),
    withoutAttackPercent: above(alone as number, mean),
    attacks: Object.fromEntries(percents),
  };
}
