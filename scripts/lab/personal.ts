/** Each peer's personal model: the product's local fine-tuning, from the model that a team has trained. */
import { join } from 'node:path';
import type { FullEngine } from '@murmuration/engine';
import { type Recipe, recipeOf } from '@murmuration/recipe';
import { readVector } from '@murmuration/system';
import { fineTune, load, personalRunOf } from '../../packages/run/src/personal/fine-tune.ts';
import { type Adapt, openEngine } from './engine.ts';
import type { Trained, Trainee } from './team.ts';

export async function personalModelOf(
  trained: Trained,
  { index, own: { init, engine: shared } }: Trainee,
  {
    adapt,
    rule = recipeOf(init.run, init).personal,
  }: { readonly adapt?: Adapt | undefined; readonly rule?: Recipe['personal'] },
): Promise<Trained> {
  const run = personalRunOf(init.run, rule);
  const directory = join(init.directory, `personal-${crypto.randomUUID()}`);
  const unit = init.privacy?.guarantee.unit;
  const memorize = init.privacy ? false : init.memorize;
  const own = await openEngine(
    { ...init, run, directory, privacy: undefined, unit, memorize },
    () => undefined,
    adapt,
  );
  const engine = own.engine as unknown as FullEngine;
  const [start, path] = ['shared', 'model'].map((name) => join(directory, name)) as [string, string];
  const starts = [{ path: start, tensors: await shared.saveParameters(start, 'common') }];
  const { tensors } = await fineTune(
    { run, state: own.state, rule, starts, mayMemorize: memorize !== false, path },
    engine,
  );
  await load(engine, { path, tensors });
  return {
    ...trained,
    peers: [{ index, own }],
    parameters: readVector(path, run.initial.parameters, tensors),
  };
}
