/** Three centers with a language each, against one DDP job on all three. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { stopOnInterrupt, until } from '../../friend.ts';
import { eventsIn, jsonOf } from '../../json-output.ts';
import { writeTexts } from '../../rivals/texts.ts';
import { Center, oneThread } from './center.ts';

export interface LossSetting {
  readonly murmur: string;
  readonly directory: string;
  readonly steps: number;
  readonly seed: number;
  /** Other languages, for choosing defaults. */
  readonly isTuning: boolean;
  /** More options of `murmur init`. */
  readonly settings: readonly string[];
}

export interface LossFigures {
  readonly lossRatio: number;
  readonly loss: number;
  readonly pooledLoss: number;
  readonly rounds: number;
  /** Batches from before the last checkpoint that the job after a SIGKILL has trained again. */
  readonly repeatedBatches: number;
}

const sizes = ['8', '64'];
/** A round of a real model takes far longer than its certification. */
const stepSeconds = '0.1';
const settleMs = 5_000;

const smallModel = (...words: readonly string[]): string =>
  execFileSync('python3', [join(import.meta.dirname, 'small_model.py'), ...words], {
    encoding: 'utf8',
    stdio: 'pipe',
    env: { ...process.env, ...oneThread },
  });

async function repeatedAfterKill(center: Center, job: readonly string[]): Promise<number> {
  const first = center.runJob(job);
  await Promise.race([
    first,
    until(() =>
      center
        .steps()
        .slice(0, -10)
        .find(({ saves }) => saves),
    ),
  ]);
  center.endJob('SIGKILL');
  await first;
  const earlier = center.steps();
  const saved = earlier.findLast(({ saves }) => saves)?.step ?? -1;
  const second = center.runJob(job);
  await Promise.race([second, until(() => center.steps()[earlier.length + 15])]);
  center.endJob('SIGKILL');
  await second;
  return center
    .steps()
    .slice(earlier.length)
    .filter(({ step }) => step <= saved).length;
}

export async function measureLoss({
  murmur,
  directory,
  steps,
  seed,
  isTuning,
  settings,
}: LossSetting): Promise<LossFigures> {
  const centerOf = (name: string): Center => new Center([murmur], join(directory, name));
  const languages = isTuning ? ['es', 'ru', 'zh'] : ['fr', 'hi', 'ar'];
  const [centers, pooled, killed] = [languages.map(centerOf), centerOf('pooled'), centerOf('killed')];
  const [founder, ...others] = centers as [Center, ...Center[]];
  const stop = stopOnInterrupt([...centers, pooled, killed]);
  try {
    const { training, test } = await writeTexts(join(directory, 'texts'), languages);
    const model = join(directory, 'model');
    smallModel('create', `${seed}`, model);
    const jobOf = (texts: string, seconds: string): string[] => [model, texts, `${steps}`, ...sizes, seconds];
    const init = ['init', '--model', model, '--samples', 'own', ...settings];
    const ids = await Promise.all(others.map((center) => center.run(['id'])));
    await founder.run([...init, ...ids.flatMap((id) => ['--founder', id.trim()])]);
    await founder.open(['start']);
    const [{ link }] = (await jsonOf(founder, 'link')) as [{ readonly link: string }];
    await Promise.all(others.map((center) => center.open(['join', link])));
    await Promise.all(centers.map((center, at) => center.runJob(jobOf(training[at] as string, stepSeconds))));
    const certified = (): number => eventsIn(founder.outputSoFar, 'certified').length;
    let rounds: number;
    do {
      rounds = certified();
      await sleep(settleMs);
    } while (rounds < certified());
    await founder.run(['export', 'export']);
    await Promise.all(centers.map((center) => center.stop()));

    await pooled.runJob(jobOf(training.join(), '0'), centers.length, false);
    const models = [join(founder.directory, 'export'), join(pooled.directory, 'final')];
    const [loss, pooledLoss] = JSON.parse(smallModel('score', test.join(), ...models));

    await killed.run(init);
    await killed.open(['start']);
    const repeatedBatches = await repeatedAfterKill(killed, jobOf(training[0] as string, stepSeconds));
    return { lossRatio: loss / pooledLoss, loss, pooledLoss, rounds, repeatedBatches };
  } finally {
    await stop();
  }
}
