import { hasGivenWeights, tokenizerFileOf } from '@murmuration/base';
import { saidLoss } from '@murmuration/protocol';
import { recipeOf } from '@murmuration/recipe';
import { eventOfReport } from '../events/event-of-report.ts';
import type { TrainerStatus } from '../events/peer-status.ts';
import type { EngineAttachment, EngineScope } from '../running/engine-attachment.ts';
import { noteDataRead } from './data-read.ts';

/** A program that logs or serializes its events must not record the text. A terminal asks for it by name. */
const withHiddenText = <const Event extends object>(event: Event): Event =>
  Object.defineProperty(event, 'beginning', { enumerable: false });

function emitOpened({ run, config, state, store, onEvent }: EngineScope): void {
  const { name, data, fineTuning } = run;
  const { memorize } = config;
  const { frozen } = run.model;
  noteDataRead(store, state);
  const hasChatTemplate = tokenizerFileOf(data)?.chat !== undefined;
  if (state.documents)
    onEvent(
      withHiddenText({
        kind: 'documents',
        ...state.documents,
        ...(fineTuning && {
          fineTuning: {
            replay: recipeOf(run, config).replay.weight,
            hasChatTemplate,
            ...(memorize !== undefined && { memorize }),
          },
        }),
      }),
    );
  if (state.samples) onEvent({ kind: 'samples', ...state.samples });
  onEvent({
    kind: 'opened',
    head: state.head.height,
    parameters: state.parameters,
    ...(frozen && { pretrained: { name, frozen: frozen.values } }),
    ...(hasGivenWeights(run) && { hasGivenWeights: true }),
    restored: state.step > 0 || state.head.height > 0,
    device: state.device,
    ...(state.trainer !== undefined && { trainer: state.trainer }),
  });
}

/** What the owner sees of an engine and its rounds. */
export function attachEvents(scope: EngineScope): EngineAttachment {
  const { self, state, onEvent } = scope;
  let trainer: TrainerStatus | undefined = state.trainer === undefined ? undefined : { name: state.trainer };
  return {
    status: () => ({ device: state.device, stepParts: state.stepParts, trainer }),
    onRestored: () => emitOpened(scope),
    onTrouble(trouble) {
      if (trainer && trouble.kind === 'trainer-stopped')
        trainer = {
          ...trainer,
          stopped: { count: trouble.count, reason: trouble.reason, timeMs: Date.now() },
        };
    },
    beforeEffect: ({ kind }) => kind === 'expire' && onEvent({ kind: 'expired' }),
    onReport(report) {
      const event = eventOfReport(report, self);
      // `attachEnd` emits that one, once the outcome is measured.
      if (event && event.kind !== 'ended') onEvent(event);
    },
    onAnnounce(delta): undefined {
      const { baseHeight, bytes, steps } = delta;
      onEvent({
        kind: 'contributed',
        round: baseHeight + 1,
        bytes: bytes.length,
        steps,
        loss: saidLoss(delta),
      });
    },
  };
}
