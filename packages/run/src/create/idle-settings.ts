import { badOption } from '../errors.ts';
import { flagOf, type RunSettings } from './settings.ts';

/** Settings that can be without effect, each with what it needs. */
const idleSettings: readonly {
  readonly names: readonly (keyof RunSettings)[];
  readonly needs: string;
  idle(options: RunSettings & { readonly pool?: number }): boolean;
}[] = [
  {
    names: ['width', 'layers', 'heads', 'parts', 'vocabulary', 'texts'],
    needs: 'a transformer trained from scratch, not --model',
    idle: ({ model }) => model !== undefined,
  },
  {
    names: ['frozenBits'],
    needs: '--model with --train lora or --train names:…, which leave other weights frozen',
    idle: ({ model, train }) => model === undefined || (train ?? { kind: 'all' }).kind === 'all',
  },
  {
    names: ['thinking'],
    needs: 'a pretrained language model',
    idle: ({ model, samples }) => model === undefined || samples !== 'text',
  },
  {
    names: ['context'],
    needs: '--samples text',
    idle: ({ model, samples }) => model !== undefined && samples !== 'text',
  },
  {
    names: ['earnedAfter', 'silentAfter', 'stall'],
    needs: '--quorum crash: with byzantine, every membership change needs a signature',
    idle: ({ quorum }) => quorum !== 'crash',
  },
  {
    names: ['liars'],
    needs: '--strangers, --before, --weights text, --scores weigh, or an --aggregation other than mean',
    idle: ({ aggregation, before, weights, scores }) =>
      aggregation === 'mean' && !before && weights !== 'text' && scores !== 'weigh',
  },
  { names: ['evaluateEvery'], needs: '--evaluation', idle: ({ evaluation }) => evaluation === undefined },
  {
    names: ['minRound', 'anonymousShare'],
    needs: '--pool, which makes the run public',
    idle: ({ pool }) => !pool,
  },
  { names: ['texts'], needs: '--vocabulary', idle: ({ vocabulary }) => vocabulary === undefined },
  { names: ['decayRounds'], needs: '--schedule wsd', idle: ({ schedule }) => schedule !== 'wsd' },
];

export function refuseIdleSettings(given: Partial<RunSettings>, settings: RunSettings): void {
  for (const { names, needs, idle } of idleSettings) {
    const name = idle(settings) && names.find((each) => each in given);
    if (name) throw badOption(`${flagOf(name)} requires ${needs}.`);
  }
}
