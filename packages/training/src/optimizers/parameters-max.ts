import { EngineError, type RunConfig } from '@murmuration/base';
import { memoryBytesMax } from '@murmuration/parameters';

const valueBytes = 4;
/** Values that a rule keeps of each parameter at least. */
const keptByRule = { adamw: 2, sgd: 1, muon: 1 } as const satisfies Readonly<
  Record<RunConfig['inner']['optimizer']['kind'], number>
>;

/** Throws `EngineError` `too-many-parameters` where no peer could hold them, their gradient and what a rule keeps. */
export function checkParameterCount(
  count: number,
  {
    optimizer,
    accumulate,
  }: {
    readonly optimizer: { readonly kind: keyof typeof keptByRule; readonly [setting: string]: unknown };
    readonly accumulate: number;
  },
): void {
  const vectors = 2 + (accumulate > 1 ? 1 : 0) + keptByRule[optimizer.kind];
  const countMax = Math.floor(memoryBytesMax / valueBytes / vectors);
  if (count > countMax)
    throw new EngineError(
      `The model is too large: it has ${count.toLocaleString('en')} trainable parameters, but the limit with ` +
        `${optimizer.kind} is ${countMax.toLocaleString('en')}. Use a smaller model, or fine-tune with LoRA.`,
      { code: 'too-many-parameters', count, countMax },
    );
}
