/** Random sequences. The generator knows what undoes each action, and nothing about any fault of the product. */
import { createRandom } from '@murmuration/base';
import { allowedPairs, ownersOf, type Sequence } from './sequence.ts';

/** From within a write to beyond a reload of the data, in seconds. */
const pauses = [0.003, 0.02, 0.1, 0.6, 1.5, 4, 7];

const withoutSums: Sequence['features'] = ['secure', 'pools', 'parts', 'study', 'mixed', 'rendezvous'];

/** An action, and what follows it later. Being away and changing the data are what owners do most. */
function episodesOf(features: Sequence['features'], who: string): readonly (readonly string[])[] {
  const common = [
    [`stop ${who}`, `start ${who}`],
    [`crash ${who}`, `start ${who}`],
    [`sleep ${who}`, `wake ${who}`],
    [`edit ${who} unusable`, `edit ${who} original`],
    [`edit ${who} protected`, `edit ${who} original`],
  ];
  return [
    ...common,
    ...common,
    [`vanish ${who}`],
    [`edit ${who} more`],
    [`fill ${who} nearly`, `free ${who}`],
    [`fill ${who} wholly`, `free ${who}`],
    [`backup ${who}`, `restore ${who}`],
    ['exclude friend', 'readmit friend'],
    [`start ${who} ${features.includes('privacy') ? 'spent' : 'private'}`],
  ];
}

/** Consecutive seeds take these in turn. Pairs that cost several times as much come less often. */
const turns = [[], ['secure'], ['secure', 'study'], ['secure', 'study', 'parts']].flatMap((dear: string[]) =>
  allowedPairs.filter(({ features }) => !features.some((feature) => dear.includes(feature))),
);

export function generate(seed: number): Sequence {
  const random = createRandom(`owners ${seed}`);
  const pick = <Item>(items: readonly Item[]): Item => items[random.below(items.length)] as Item;
  const features: Sequence['features'][number][] = [...(turns[seed % turns.length]?.features ?? [])];
  if (!features.includes('pools') && random.below(3) > 0) features.push('always-on');
  if (!features.includes('secure') && random.below(16) === 0) features.push('three');
  if (seed % 5 === 0 && /^privacy,(pools|parts|amend)/.test(features.join())) features.push('mixed');
  if (features.join().startsWith('secure,rendezvous') && seed % 3 === 0) features.push('plan');
  const allowsSums = !features.some((feature) => withoutSums.includes(feature));
  if (allowsSums && seed % 2 === 1) features.push('sums');
  const owners = ownersOf(features);
  // Each second of a fast run costs as much as a whole sequence, so it has no faults.
  if (
    seed % 23 === 6 &&
    !features.some((feature) => ['secure', 'pools', 'privacy', 'sums'].includes(feature))
  )
    return {
      features: [...features, 'fast'],
      seed,
      steps: ['start founder', `wait ${pick([1.5, 4])}`, 'join friend far'],
    };
  const episodes = Array.from({ length: features.includes('amend') ? 3 : 2 + random.below(2) }, () =>
    pick(episodesOf(features, pick(owners))),
  );
  if (features.includes('amend'))
    episodes.push([`amend founder ${pick(['rate', 'weights', 'back'])}`, 'accept friend']);
  if (features.includes('study') && seed % 4 === 3) {
    const who = pick(owners);
    if (random.below(2) === 0) features.push('asked');
    episodes.push([`start ${who} no-memorize`, `start ${who} memorize`].slice(0, 1 + random.below(2)));
  }
  if (seed % 11 === 9) episodes.push([`start ${pick(owners)} form`]);
  if (seed % 7 === 3) episodes.push([`hold ${pick(owners)}`]);
  if (features.includes('study') && seed % 8 === 2) episodes.push([`reconsider ${pick(owners)}`]);
  if (seed % 9 === 1) episodes.push([`move ${pick(owners)} folder`]);
  if (seed % 13 === 2) episodes.push([`start ${pick(owners)} again`]);
  if (features.includes('trainer') && seed % 2 === 1) episodes.push([`diverge ${pick(owners)}`]);
  if (seed % 31 === 17) episodes.push([`start ${pick(owners)} discard`]);
  if (seed % 29 === 13) episodes.push([`personalize ${pick(owners)}`]);
  if (seed % 17 === 4) {
    const who = pick(owners);
    episodes.push([`move ${who} diary`, `start ${who} answer`].slice(0, 1 + random.below(2)));
  }
  if (seed % 3 === 2 && !features.includes('secure') && !features.includes('pools')) {
    const [first, next] = [pick(owners), pick(owners)];
    features.push('turns');
    episodes.push([`${pick(['stop', 'crash'])} ${first}`, `stop ${next}`, `start ${first}`]);
  }
  const joins = owners.slice(1).map((who) => `start ${who}`);
  const steps = ['start founder'];
  if (random.below(4) === 0) episodes.push(joins);
  else steps.push(...joins, `wait ${pick([4, 7, 10])}`);
  // Episodes mostly overlap, and an amendment tends to fall into the others. It takes a round, as does a sleep that matters.
  const placed = episodes.flatMap((episode) => {
    const begin = random.unit() + (episode[0]?.startsWith('amend') ? 0.25 : 0);
    return episode.map((step, at) => ({ step, place: begin + at * 2 * random.unit() }));
  });
  for (const { step } of placed.sort((a, b) => a.place - b.place))
    steps.push(step, `wait ${pick(/^(amend|sleep)/.test(step) ? pauses.slice(-2) : pauses)}`);
  // The recovery takes the place of the last wait.
  return { features, seed, steps: steps.slice(0, -1) };
}
