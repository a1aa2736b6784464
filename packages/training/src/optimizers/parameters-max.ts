import { EngineError } from '@murmuration/base';
import { trainedParametersMax as countMax } from '../defaults.ts';

/**
 * Throws `EngineError` `too-many-parameters` above the size that the formats are made for. Whether a model fits a
 * machine is another question.
 */
export function checkParameterCount(count: number): void {
  if (count > countMax)
    throw new EngineError(
      `The model is too large: it has ${count.toLocaleString('en')} trainable parameters, but the limit is ` +
        `${countMax.toLocaleString('en')}. Use a smaller model, or fine-tune with LoRA.`,
      { code: 'too-many-parameters', count, countMax },
    );
}
