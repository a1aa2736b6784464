/** The child's side: messages in, calls of the engine, messages out. It ends as soon as its parent is gone. */
import { getPriority, setPriority } from 'node:os';
import { EngineError, type ErrorMessage, FactError, toErrorMessage } from '@murmuration/base';
import { diskError, heldFileOf, isRunning, watchHeldFiles } from '@murmuration/system';
import { createSchedule, whenDoubled } from '@murmuration/training';
import { checkpointPollMs } from '../defaults.ts';
import { withDeltaBytes } from '../process/delta-files.ts';
import type { ChildInit, Request, Response } from '../process/messages.ts';
import type { ServedEngine } from './child-engine.ts';
import { createChildEngine } from './create-child-engine.ts';

const nicenessMax = 19;

export function serveParent(process: NodeJS.Process): void {
  const schedule = createSchedule();
  const parent = process.ppid;
  let engine: ServedEngine | undefined;
  let waits = false;

  const send = (response: Response, sent = (): void => undefined): void => {
    if (process.connected) process.send?.(response, sent);
  };

  /** Vectors on a device that failed are lost: the parent may start again from the checkpoint. */
  function endWithDevice(error: unknown): void {
    if (!(error instanceof EngineError) || error.code !== 'device-failed') return;
    // No further call may run. If the message is lost behind a larger one, the parent reports the exit alone.
    send({ kind: 'device-failed', cause: error.message });
    process.exit(1);
  }

  /** An error loses its causes on the way to the parent. */
  function messageOf(error: unknown): ErrorMessage {
    const heldFile = heldFileOf(error);
    if (heldFile === undefined) return toErrorMessage(error);
    send({ kind: 'held', path: heldFile });
    const { message, facts } = error instanceof FactError ? error : diskError(error, 'use', heldFile);
    return { message, facts: { ...facts, heldFile } };
  }

  /** Before it is open, a peer's engine has no work to lose. While it waits, it gets no `disconnect`. */
  function onHeld(path: string): boolean {
    send({ kind: 'held', path });
    return waits && isRunning(parent);
  }

  function saveIfDue(): void {
    if (!engine?.isCheckpointDue()) return;
    schedule.serve(
      () => engine?.saveIfDue(),
      () => engine?.prepare('saveIfDue')?.catch(endWithDevice),
    );
  }

  async function start(init: ChildInit): Promise<void> {
    try {
      setPriority(Math.min(nicenessMax, getPriority() + init.niceness));
      waits = init.watcher === 'command';
      if (init.watcher) watchHeldFiles({ onHeld });
      engine = await createChildEngine(
        { ...init, onDeviceCall: (timeoutMs) => send({ kind: 'device-call', timeoutMs }) },
        {
          schedule,
          report: (progress) => send({ kind: 'progress', progress }),
          tell: whenDoubled((trouble) => send({ kind: 'trouble', trouble })),
          onReading: (progress) => send({ kind: 'reading', progress }),
          onCheckpoint: send,
        },
      );
      setInterval(saveIfDue, checkpointPollMs).unref();
      send({ kind: 'ready', device: engine.device });
    } catch (error) {
      send({ kind: 'failed', error: messageOf(error) });
    }
  }

  async function answer({ id, call, parameters }: Extract<Request, { kind: 'call' }>): Promise<void> {
    const sent = call === 'close' ? (): void => process.exit(0) : undefined;
    try {
      const serve = engine?.[call].bind(engine) as ((...given: readonly unknown[]) => unknown) | undefined;
      const value = serve?.(...parameters.map(withDeltaBytes));
      if (call === 'open') waits = true;
      const unflushed = engine?.takeUnflushed();
      send({ kind: 'value', id, value: await value, unflushed }, sent);
    } catch (error) {
      endWithDevice(error);
      send({ kind: 'error', id, error: messageOf(error) }, sent);
    }
  }

  process.on('disconnect', () => process.exit(0));
  // Ctrl-C, a terminal that closes, or a job scheduler reaches the whole group; the parent decides when its engine saves and ends.
  for (const signal of ['SIGINT', 'SIGBREAK', 'SIGHUP', 'SIGTERM', 'SIGUSR1'] as const)
    process.on(signal, () => undefined);
  process.on('message', (request: Request) => {
    if (request.kind === 'init') void start(request.init);
    else if (request.kind === 'flushed') engine?.flushed(request.path);
    else
      schedule.serve(
        () => void answer(request),
        () => engine?.prepare(request.call)?.catch(endWithDevice),
      );
  });
}
