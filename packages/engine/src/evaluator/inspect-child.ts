/** The process in which a file is inspected. It tells how far it is, and answers once. */

import { toErrorMessage } from '@murmuration/base';
import { checkModel, prepareTraining } from '@murmuration/graph';
import { checkTokenizer, readModelFile } from '@murmuration/training';
import { inspectionProgressMs } from './defaults.ts';
import type { FileInspection, InspectionAnswer } from './inspect-file.ts';
import { type InspectionProgress, inspectModel } from './inspect-model.ts';

const say = (answer: InspectionAnswer, then: () => void = () => undefined): void =>
  void process.send?.(answer, then);

let toldMs = Number.NEGATIVE_INFINITY;
let toldStage = '';
function tell(progress: InspectionProgress): void {
  const nowMs = performance.now();
  if (progress.stage === toldStage && nowMs - toldMs < inspectionProgressMs) return;
  [toldMs, toldStage] = [nowMs, progress.stage];
  say({ kind: 'progress', progress });
}

async function answer({ path, request, checkMs, ...options }: FileInspection): Promise<InspectionAnswer> {
  try {
    tell({ stage: 'preparing' });
    const model = readModelFile(path);
    checkModel(model);
    const prepared = prepareTraining(model, request);
    if (request.text) checkTokenizer(prepared.model, path, options.tokenizer);
    // The process began at 0: reading and preparing take their part of the time.
    const left = checkMs === undefined ? {} : { checkMs: checkMs - performance.now() };
    return { kind: 'found', found: await inspectModel(prepared, { ...options, ...left }, tell) };
  } catch (error) {
    return { kind: 'failed', error: toErrorMessage(error) };
  }
}

process.on('disconnect', () => process.exit(0));
// An interrupt in a terminal reaches the whole group; the parent decides when this process ends.
process.on('SIGINT', () => undefined);
process.once('message', async (inspection: FileInspection) => {
  say(await answer(inspection), () => process.exit(0));
});
