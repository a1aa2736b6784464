import type { InspectionProgress } from '@murmuration/engine';
import { createTimedLine, type TimedLine } from './timed-line.ts';

/** How far the check of a model is, on the error output. */
export interface CheckView extends Pick<TimedLine, 'tell' | 'close'> {
  show(progress: InspectionProgress): void;
}

function inWords(progress: InspectionProgress): string {
  switch (progress.stage) {
    case 'preparing':
      return 'loading the model';
    case 'stepping':
      return 'running first training steps';
    case 'checking':
      return `checking gradients: ${progress.checked === 0 ? 'in groups' : `${progress.checked} of ${progress.parameters}`}`;
  }
}

/** Only a terminal shows it. */
export function createCheckView(quiet: boolean): CheckView {
  const line = createTimedLine(inWords({ stage: 'preparing' }), { quiet });
  return { ...line, show: (progress) => line.show(inWords(progress)) };
}
