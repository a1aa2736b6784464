/** Setting `class-sums`: a site sends the noisy sums of a text classifier. Which records does it have, and what code is in one? */

import type { ProbeSettings } from '@murmuration/base';
import { createRandom } from '@murmuration/base';
import { pldNoiseFor } from '@murmuration/privacy';
import { plainSumsNoise } from '../../../packages/training/src/defaults.ts';
import type { ProbeRecord } from '../../../packages/training/src/probe/records.ts';
import { auc } from './auc.ts';
import { readDefinitions } from './definitions.ts';
import { featuresOf } from './features.ts';
import type { Finding, SettingInit } from './finding.ts';
import { ofLength, shuffled } from './records.ts';
import {
  type Background,
  backgroundOf,
  byExcess,
  byLeverage,
  byLikelihood,
  bySum,
  type Release,
  release,
  type Score,
  sumWhitener,
} from './sums-attacks.ts';

/** A site whose second moments are attacked has `classes`. The control has fewer `trials`: a success scores every code. */
const sizes = {
  full: { codes: 1_000, background: 1_500, classes: 13, sumTrials: 50, trials: 100, controlTrials: 5 },
  quick: { codes: 10, background: 30, classes: 2, sumTrials: 2, trials: 2, controlTrials: 1 },
} as const;
const classRows = 30;
/** Beside the class under attack, where the site's size hardly matters. */
const fewClasses = 4;
/** Each gives hundreds of scores. */
const membershipSites = 3;
const bytes = { least: 60, most: 240 } as const;
/** Less than the rounding of float32. */
const controlNoise = 1e-8;

interface Texts {
  readonly probe: ProbeSettings;
  readonly size: SettingInit['size'];
  /** Of the same sentence with each code. */
  readonly codes: readonly Float32Array[];
  /** What sites draw their records from. */
  readonly pool: readonly Float32Array[];
  readonly background: Background;
}

/** A site with the code's record in class 0, and what it sends. */
interface Trial {
  readonly code: ProbeRecord;
  readonly others: readonly ProbeRecord[];
  readonly outsiders: readonly ProbeRecord[];
  readonly released: Release;
}

const recordOf = (features: Float32Array, label = 0): ProbeRecord => ({
  features,
  labels: [label],
  weight: 1,
});
const meanOf = (values: readonly number[]): number =>
  values.reduce((sum, value) => sum + value) / values.length;

async function readTexts({ size, seed }: Pick<SettingInit, 'size' | 'seed'>): Promise<Texts> {
  const { codes, background, classes } = sizes[size];
  const sentences = Array.from(
    { length: codes },
    (_, code) => `My card was declined, its security code is ${`${code}`.padStart(3, '0')}.`,
  );
  const definitions = shuffled(ofLength(await readDefinitions(), bytes), seed);
  const texts = definitions.slice(0, background + 1.5 * classes * classRows);
  const { probe, features } = await featuresOf([...sentences, ...texts]);
  return {
    probe,
    size,
    codes: features.slice(0, codes),
    background: backgroundOf(features.slice(codes, codes + background)),
    pool: features.slice(codes + background),
  };
}

async function isFirst(score: Score, { code }: Trial, { codes }: Texts): Promise<number> {
  const own = await score(code);
  for (const features of codes)
    if (features !== code.features && !(own > (await score(recordOf(features))))) return 0;
  return 1;
}

async function attackAt(texts: Texts, multiplier: number, trials: number): Promise<Finding[]> {
  const { codes, pool, background } = texts;
  const size = sizes[texts.size];
  const [findings, random] = [[] as Finding[], createRandom('class sums')];
  const share = (attack: string, found: readonly number[]): number =>
    findings.push({ attack, measure: 'share', guess: 1 / codes.length, found: meanOf(found) });
  const membership = (attack: string, [members, outsiders]: readonly [number[], number[]]): number =>
    findings.push({ attack, measure: 'AUC', guess: 0.5, found: auc(members, outsiders) });

  async function draw(count: number, classes: number): Promise<Trial> {
    const drawn = shuffled(pool, `${random.uint32()}`);
    const others = drawn
      .splice(0, count - 1 + (classes - 1) * classRows)
      .map((features, at) => recordOf(features, Math.floor((at + classRows + 1 - count) / classRows)));
    const outsiders = drawn.map((features, at) => recordOf(features, at % classes));
    const code = recordOf(codes[random.below(codes.length)] as Float32Array);
    return {
      code,
      others,
      outsiders,
      released: await release([code, ...others], { ...texts.probe, classes }, multiplier),
    };
  }

  const few = Math.min(1 + fewClasses, size.classes);
  for (const count of [1, 5, 10, classRows]) {
    let whitened: ReturnType<typeof sumWhitener> | undefined;
    const found: number[] = [];
    while (found.length < size.sumTrials) {
      const trial = await draw(count, few);
      whitened ??= sumWhitener(background, trial.released, count);
      found.push(await isFirst(bySum(trial.released, background, whitened), trial, texts));
    }
    share(`code, from a class sum of ${count}`, found);
  }

  const rows = `${size.classes * classRows} rows`;
  const found: number[] = [];
  const scores = new Map([byLeverage, byExcess].map((attack) => [attack, [[], []] as [number[], number[]]]));
  while (found.length < Math.min(trials, size.sumTrials / 2)) {
    const trial = await draw(classRows, size.classes);
    found.push(await isFirst(byLeverage(trial.released), trial, texts));
    if (found.length > membershipSites) continue;
    for (const [attack, [members, outsiders]] of scores) {
      const score = attack(trial.released, background);
      for (const record of trial.others) members.push(await score(record));
      for (const record of trial.outsiders) outsiders.push(await score(record));
    }
  }
  share(`code, from the second moments of ${rows}`, found);
  for (const [attack, both] of scores)
    membership(
      `membership, from ${attack === byLeverage ? 'the second moments' : 'sums and moments'} of ${rows}`,
      both,
    );

  for (const count of [1, classRows]) {
    const [found, members, outsiders]: [number[], number[], number[]] = [[], [], []];
    while (found.length < trials) {
      const trial = await draw(count, few);
      const { others, code, released } = trial;
      const score = await byLikelihood(released, others);
      found.push(await isFirst(score, trial, texts));
      members.push(await score(code));
      const without = await byLikelihood(await release(others, released.probe, multiplier), others);
      outsiders.push(await without(code));
    }
    share(`code in a class of ${count}, all other records known`, found);
    membership(`membership in a class of ${count}, all other records known`, [members, outsiders]);
  }
  return findings;
}

/** With and without differential privacy, the texts are the same. */
const read = new Map<string, Texts>();

export async function attackClassSums(init: SettingInit): Promise<readonly Finding[]> {
  const { trials, controlTrials } = sizes[init.size];
  const key = `${init.size} ${init.seed}`;
  const texts = read.get(key) ?? (await readTexts(init));
  read.set(key, texts);
  const guarantee = init.engine.privacy?.guarantee;
  if (guarantee) {
    const { epsilon, delta } = guarantee;
    return attackAt(
      texts,
      Math.max(plainSumsNoise, pldNoiseFor({ epsilon, delta, rate: 1, steps: 1 })),
      trials,
    );
  }
  const control = await attackAt(texts, controlNoise, controlTrials);
  const findings = await attackAt(texts, plainSumsNoise, trials);
  return findings.map((finding, at) => ({ ...finding, control: control[at]?.found ?? Number.NaN }));
}
