/** The worker's side of `worker.ts`. It holds one copy of the model, which is the base model, the newest or the personal one in turn. */
import { randomUUID } from 'node:crypto';
import { FactError } from '@murmuration/base';
import {
  chatOperations,
  compareModels,
  generationThreads,
  type NewestModel,
  openNewestModel,
  type ReadyModel,
  speechOperations,
  temperatureDefault as temperature,
  trainPersonal,
} from '@murmuration/run';
import { badOption, stopOnSignals } from '@murmuration/system/command';
import { Refusal, type RefusalFacts } from '@murmuration/system/web';
import { type Prompt, promptOfText, type WriteOptions } from '@murmuration/training';
import type { ChatPiece, ChatRequest } from '../actions.ts';
import { type ExportRequest, saveAsked } from './save-asked.ts';
import type { FromWorker, Task, ToWorker } from './worker.ts';

const writtenTokensMax = 200;

/** Codes of errors that the request causes. */
const requestFaults: readonly string[] = ['too-long', 'bad-conversation', 'bad-option'];

interface Generation extends WriteOptions {
  readonly prompt: Prompt;
}

interface Listening {
  readonly signal: AbortSignal;
  onPiece(piece: ChatPiece): void;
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
  task: Exclude<Task, { kind: 'export' | 'compare' | 'transcribe' }>,
  { signal, onPiece }: Listening,
): Promise<object> {
  const ready = await (task.kind === 'chat' && task.model === 'base' && model.base
    ? model.base()
    : model.newest());
  const { writer, tokenizer, round = 0 } = ready;
  const { prompt, ...options }: Generation =
    task.kind === 'chat'
      ? await generationOf(ready, task)
      : {
          prompt: promptOfText(tokenizer, ''),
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

async function transcribe(
  store: string,
  { base64, isBase }: Task & { kind: 'transcribe' },
  { signal, onPiece }: Listening,
): Promise<object> {
  const model = await (await speechOperations()).openSpeechModel(store);
  try {
    const { round } = await model.transcriber(isBase);
    onPiece({ text: '', round });
    await model.transcribe(Buffer.from(base64, 'base64'), {
      isBase,
      signal,
      onSegment: ({ text }) => onPiece({ text: `${text}\n`, round }),
    });
    return {};
  } finally {
    await model.close();
  }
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
      : error instanceof FactError && code === 'bad-samples'
        ? `Cannot read the recording: ${error.facts.problem}.`
        : (error as Error).message;
  return { error: message, facts: { status: requestFaults.includes(code) ? 400 : 409 } };
}

/** Runs the parent's tasks until the parent ends. */
export async function runTasks(store: string): Promise<void> {
  if (!process.channel) throw badOption('--worker is only for processes that the dashboard starts. Omit it.');
  const send = (message: FromWorker): void => void process.send?.(message);
  const open = new Map<number, AbortController>();
  let loaded: { readonly model: NewestModel; readonly personal: boolean } | undefined;
  let last: Promise<void> = Promise.resolve();

  /** The newest and the personal model both have the base model. */
  async function modelFor(
    wanted: ChatRequest['model'],
    { signal, onPiece }: Listening,
  ): Promise<NewestModel> {
    const personal = wanted === 'personal';
    if (loaded && (wanted === 'base' || loaded.personal === personal)) return loaded.model;
    await loaded?.model.close();
    loaded = undefined;
    if (personal)
      await trainPersonal({
        directory: store,
        signal,
        onProgress: (each) =>
          each.kind !== 'reading' && onPiece({ text: '', round: 0, progress: each.share }),
      });
    const model = await openNewestModel({ directory: store }, { threads: generationThreads(), personal });
    loaded = { model, personal };
    return model;
  }

  async function run(id: number, task: Task, signal: AbortSignal): Promise<object> {
    signal.throwIfAborted();
    if (task.kind === 'export') return save(store, task);
    if (task.kind === 'compare')
      return compareModels({ directory: store, signal, onProgress: (progress) => send({ id, progress }) });
    const wanted = task.kind === 'chat' ? task.model : 'newest';
    const options = { signal, onPiece: (piece: ChatPiece) => send({ id, piece }) };
    if (task.kind === 'transcribe') return transcribe(store, task, options);
    return generate(await modelFor(wanted, options), task, options);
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
