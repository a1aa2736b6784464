import type { JobFolder } from '@murmuration/trainer';
import type { RunModel } from '../graph/run-model.ts';
import { AttachedTraining } from '../trainer/attached-training.ts';
import { ServedTrainer } from './served-trainer.ts';

/** Attached jobs make the steps, and must hear of every change to θ_local that is not theirs. */
export class ServedJobs extends ServedTrainer {
  declare protected training: AttachedTraining;

  override start(): void {
    const { parts, state } = this;
    const reset = (all: boolean): void => this.reset(all);
    const folder = parts.jobs as JobFolder;
    this.training = new AttachedTraining({ ...parts, ...state, run: parts.init.run, folder, reset });
    this.startUnder();
  }

  override close(): void {
    this.training.close();
  }

  protected override onMoved(): void {
    this.parts.jobs?.noteMoved();
  }

  protected override reset(all: boolean, kept?: RunModel['kept']): void {
    super.reset(all, kept);
    this.parts.jobs?.noteMoved();
  }
}
