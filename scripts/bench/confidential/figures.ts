/** A job's figures, from the results of its sides. What is not measured is null. */
import { canaries } from './canaries.ts';
import type { Job } from './jobs.ts';
import type { Result } from './sides.ts';

/** `withoutNoise`: the side `together` of `skill`, for the job `private`. */
export function figuresOf(
  { metric, peers, test, groups: own, scoresArguments }: Job,
  sides: Readonly<Record<string, Result | null>>,
  withoutNoise?: Result | null,
): Record<string, number | null> {
  const scoreOf = (side: string): number => Number(sides[side]?.score);
  const [base, together, pooled] = [scoreOf('base'), scoreOf('together'), scoreOf('pooled')];
  const alone = peers.map((_, peer) => scoreOf(`alone-${peer}`)).filter(Number.isFinite);
  const small = Object.keys(test).at(-1) as string;
  const groups = Object.values(test);
  const personalPercents = own.map((group, peer) => {
    const gainOf = (side: string): number =>
      Number(sides[`${side}-${peer}`]?.byGroup?.[group]) - Number(sides.base?.byGroup?.[group]);
    return (100 * gainOf('personal')) / gainOf('alone');
  });
  const figures = {
    base,
    alone: metric === 'accuracy' ? Math.max(...alone) : Math.min(...alone),
    together,
    pooled,
    pooledWithReplay: scoreOf('replaying'),
    personalPercent: Math.min(...personalPercents),
    keptPercent: sides.together?.keptPercent,
    timeRatio: Number(sides.together?.processorSeconds) / Number(sides.pooled?.processorSeconds),
    canaries: canaries.length,
    extracted: sides.together?.extraction?.extracted,
    auc: sides.together?.auc,
    alonePeers: alone.length,
    ...(metric === 'accuracy'
      ? {
          percentOfPooled: (100 * together) / pooled,
          questions: groups.flat().length,
          ...(scoresArguments
            ? { percentOfPlain: (100 * together) / pooled }
            : {
                correct: Math.round(together * groups.flat().length),
                aloneCeiling: Math.max(...groups.map(({ length }) => length)) / groups.flat().length,
              }),
        }
      : {
          percentOfPooled: (100 * (base - together)) / (base - pooled),
          smallAlone: sides[`alone-${peers.length - 1}`]?.byGroup?.[small],
          smallTogether: sides.together?.byGroup?.[small],
        }),
    ...(withoutNoise !== undefined && { percentOfSkill: (100 * together) / Number(withoutNoise?.score) }),
  };
  return Object.fromEntries(
    Object.entries(figures).map(([name, value]) => [name, Number.isFinite(value) ? Number(value) : null]),
  );
}
