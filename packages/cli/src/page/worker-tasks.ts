/** The worker's side of `worker.ts`. It holds one copy of the model, which is the base model or the newest one in turn. */
import { randomUUID } from 'node:crypto';
import { FactError } from '@murmuration/base';
import type { ChatPiece, ChatRequest } from '@murmuration/page';
import { type NewestModel, openNewestModel, type ReadyModel } from '@murmuration/run';
import {
  chatOperations,
  generationThreads,
  temperatureDefault as temperature,
} from '@murmuration/run/internal';
import { Refusal, type RefusalFacts } from '@murmuration/web';
import { type Prompt, promptOfText, type WriteOptions } from '@murmuration/writer';
import { CliError } from '../errors.ts';
import { stopOnSignals } from '../terminal/signals.ts';
import { type ExportRequest, saveAsked } from './save-asked.ts';
import type { FromWorker, Task, ToWorker } from './worker.ts';

const writtenTokensMax = 200;

/** Codes of errors that the request causes. */
const requestFaults: readonly string[] = ['too-long', 'bad-conversation', 'bad-option'];

interface Generation extends WriteOptions {
  readonly prompt: Prompt;
}

/** As `murmur chat`, but greedy, or with the same seed: the answers of two rounds differ only by training. */
async function generationOf(model: ReadyModel, { messages }: ChatRequest): Promise<Generation> {
  const { createTalk } = await chatOperations();
  const system = messages[0]?.role === 'system' ? messages[0].content : undefined;
  const talk = createTalk(model, system, messages.slice(system === undefined ? 0 : 1, -1));
  const text = messages.at(-1)?.content ?? '';
  const { prompt } = talk.ask(text);
  return { ...talk.limits, prompt, temperature: talk.hasTurns ? 0 : temperature, seed: text };
}

async function generate(
  model: NewestModel,
  task: Exclude<Task, { kind: 'export' }>,
  { signal, onPiece }: { readonly signal: AbortSignal; onPiece(piece: ChatPiece): void },
): Promise<object> {
  const ready = await (task.kind === 'chat' && task.model === 'base' && model.base
    ? model.base()
    : model.newest());
  const { writer, tokenizer, round = 0 } = ready;
  const { prompt, ...options }: Generation =
    task.kind === 'chat'
      ? await generationOf(ready, task)
      : {
          prompt: promptOfText(tokenizer, task.prompt),
          tokensMax: writtenTokensMax,
          temperature,
          seed: randomUUID(),
        };
  const [written] = await writer.write([prompt], {
    ...options,
    signal,
    onText: (text) => onPiece({ text, round }),
  });
  if (!written?.text) onPiece({ text: '', round });
  return {};
}

/** A signal removes the unfinished files before the process ends. */
async function save(store: string, request: ExportRequest): Promise<object> {
  const stopping = new AbortController();
  const signals = stopOnSignals(() => stopping.abort());
  return saveAsked(store, request, stopping.signal).finally(() => {
    signals.dispose();
    if (stopping.signal.aborted) process.exit();
  });
}

function failureOf(error: unknown): { readonly error: string; readonly facts: RefusalFacts } {
  if (error instanceof Refusal) return { error: error.message, facts: error.facts };
  const code: string = error instanceof FactError ? error.code : '';
  const message =
    code === 'missing-weights'
      ? 'Cannot load the model: this peer does not have its weights yet. Start the peer, and wait for the download.'
      : (error as Error).message;
  return { error: message, facts: { status: requestFaults.includes(code) ? 400 : 409 } };
}

/** Runs the parent's tasks until the parent ends. */
export async function runTasks(store: string): Promise<void> {
  if (!process.channel)
    throw new CliError('--worker is only for processes that the dashboard starts. Omit it.', {
      code: 'bad-option',
    });
  const send = (message: FromWorker): void => void process.send?.(message);
  const open = new Map<number, AbortController>();
  let model: NewestModel | undefined;
  let last: Promise<void> = Promise.resolve();

  async function run(id: number, task: Task, signal: AbortSignal): Promise<object> {
    signal.throwIfAborted();
    if (task.kind === 'export') return save(store, task);
    model ??= await openNewestModel({ directory: store }, { threads: generationThreads() });
    return generate(model, task, { signal, onPiece: (piece) => send({ id, piece }) });
  }

  process.on('message', ({ id, task }: ToWorker) => {
    if (!task) return open.get(id)?.abort();
    const controller = new AbortController();
    open.set(id, controller);
    last = last.then(async () => {
      const outcome = await run(id, task, controller.signal).then((result) => ({ result }), failureOf);
      open.delete(id);
      send({ id, ...outcome });
    });
  });
  process.channel.ref();
  await new Promise((resolve) => process.once('disconnect', resolve));
  await last;
}
