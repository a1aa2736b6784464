/**
 * One life of a program that trains. It is started, connects to our socket, hears of the run and says that it is ready.
 * Then it gets one order at a time. Whatever ends it first (its own end, silence, nonsense) settles what is under way,
 * and every later order: whoever wants to go on starts another one.
 */
import { createServer, type Server, type Socket } from 'node:net';
import { dirname, join } from 'node:path';
import { removeTree, startWatchdog, type Watchdog } from '@murmuration/system';
import {
  clipSilenceSeconds,
  flushedBytesPerMs,
  forwardSeconds,
  hungUpMs,
  savingPollMs,
  type TrainerLimits,
  trainerLimits,
  transferMsPerParameter,
} from './defaults.ts';
import { diskError, TrainerError } from './errors.ts';
import { makeAnew, makeOwnFolder, readsQuantized, socketPathOf } from './exchange-folder.ts';
import {
  type ClipOrder,
  createLineReader,
  type EvaluateOrder,
  type GradientOrder,
  nonsense,
  parseSaid,
  type Ready,
  type Request,
  type Said,
  type Told,
  type TrainOrder,
} from './messages.ts';
import { meaningOf, type OutputLog, openOutputLog } from './output-log.ts';
import { endLeftProcesses, type Program, startProgram } from './program.ts';
import { protocolFile } from './shipped.ts';
import { Silence, tellWaiting } from './silence.ts';
import type { Progress, Trained, Trainer, TrainerInit } from './trainer.ts';
import { bytesWrittenSince } from './written-bytes.ts';

type Answer = Extract<Said, { kind: 'trained' | 'gradient' | 'clipped' | 'evaluated' }>;

/** What is under way. */
interface Order {
  readonly id: number;
  readonly answer: PromiseWithResolvers<Answer>;
  readonly stepsMax: number;
  readonly onProgress: ((progress: Progress) => void) | undefined;
}

/** Counts and losses as they can be. */
function progressOf(
  { steps, loss, tokens }: Omit<Extract<Said, { kind: 'progress' }>, 'kind' | 'id'>,
  stepsMax: number,
): Progress {
  if (steps > stepsMax) throw nonsense(`at most ${stepsMax} steps`, `${steps}`);
  if (steps > 0 && typeof loss !== 'number') throw nonsense('a loss', `${loss}`);
  if (steps > 0 && tokens === 0) throw nonsense('tokens', '0');
  return { steps, loss: loss ?? 0, tokens };
}

/** Where a trainer connects to. */
interface Door {
  readonly server: Server;
  close(): void;
}

function openDoor(path: string): Promise<Door> {
  makeAnew(dirname(path));
  const server = createServer();
  const close = (): void => {
    server.close();
    removeTree(dirname(path));
  };
  return new Promise((resolve, reject) => {
    server.once('error', (error) => reject(diskError(error, 'listen on', path)));
    server.listen(path, () => resolve({ server, close }));
  });
}

interface LifeInit extends Pick<TrainerInit, 'run' | 'frozenFor' | 'directory' | 'limits' | 'onWaiting'> {
  readonly program: Program;
  readonly log: OutputLog;
  readonly door: Door;
}

class TrainerLife {
  readonly #init: LifeInit;
  readonly #limits: TrainerLimits;
  readonly #ready = Promise.withResolvers<Ready>();
  readonly #silence: Silence;
  #isReady = false;
  #socket: Socket | undefined;
  #order: Order | undefined;
  #nextId = 1;
  #timer: Watchdog | undefined;
  #hasHungUp = false;
  #isClosing = false;
  #over: TrainerError | undefined;

  constructor(init: LifeInit) {
    this.#init = init;
    this.#limits = { ...trainerLimits, ...init.limits };
    this.#silence = new Silence(this.#limits.patientMs, (seconds) =>
      init.onWaiting?.({ seconds, isConnected: true, isAtWork: true, output: init.log.path }),
    );
    init.door.server.on('connection', (socket) => this.#connect(socket));
    void init.program.ended.then((how) => this.#noteEnd(how));
    this.#expectWithin(this.#limits.startMs, 'was not ready');
  }

  get ready(): Promise<Ready> {
    return this.#ready.promise;
  }

  get isConnected(): boolean {
    return this.#socket !== undefined;
  }

  /** Ends it at once. */
  abort(): void {
    this.#isClosing = true;
    this.#end('ended', 'The trainer was stopped');
  }

  #connect(socket: Socket): void {
    if (this.#socket) {
      socket.destroy();
      return;
    }
    this.#socket = socket;
    const read = createLineReader((line) => this.#hear(parseSaid(line)));
    socket.setEncoding('utf8').on('data', (piece: string) => {
      try {
        read(piece);
      } catch (error) {
        this.#fail(error as TrainerError);
      }
    });
    socket.on('error', () => undefined);
    // A program that ends hangs up first, and says why afterwards.
    socket.once('close', () => {
      this.#expectWithin(hungUpMs, 'disconnected and did not exit');
      this.#hasHungUp = true;
    });
    const { run, frozenFor, directory } = this.#init;
    try {
      const frozen = frozenFor?.(readsQuantized(directory));
      this.#tell({ kind: 'run', version: 1, directory, ...run, ...(frozen && { frozen }) });
    } catch (error) {
      this.#fail(error as TrainerError);
    }
  }

  #tell(message: Told): void {
    this.#socket?.write(`${JSON.stringify(message)}\n`);
  }

  #hear(said: Said): void {
    if (said.kind === 'failed')
      throw new TrainerError(`The trainer cannot train this run: ${said.message}`, {
        code: 'refused',
        reason: said.message,
      });
    if (said.kind === 'ready') {
      if (this.#isReady) throw nonsense('one ready message', 'a second one');
      this.#isReady = true;
      this.#timer?.stop();
      this.#ready.resolve(said);
    } else if (said.kind === 'progress') {
      if (said.id !== this.#order?.id) return;
      this.#silence.begin();
      this.#order.onProgress?.(progressOf(said, this.#order.stepsMax));
    } else this.#take(said);
  }

  #take(answer: Answer): void {
    const order = this.#order;
    if (answer.id !== order?.id)
      throw nonsense(
        order ? `an answer to ${order.id}` : 'no answer without a request',
        `one to ${answer.id}`,
      );
    if (answer.kind === 'trained') progressOf(answer, order.stepsMax);
    this.#timer?.stop();
    this.#silence.end();
    this.#order = undefined;
    order.answer.resolve(answer);
  }

  #expectAnswer(ms: number, otherwise = 'did not respond'): void {
    this.#expectWithin(ms + transferMsPerParameter * this.#init.run.parameters.length, otherwise);
  }

  #expectWithin(ms: number, otherwise: string): void {
    if (this.#over || this.#hasHungUp) return;
    this.#timer?.stop();
    const what = `The trainer ${otherwise} within ${Math.round(ms / 1_000)} s`;
    this.#timer = startWatchdog(ms, () => {
      // What it wrote last may be hours old.
      const hangs = this.#isReady && !this.#hasHungUp;
      this.#end('silent', what, hangs ? 'one of its processes may be hung.' : '');
    });
  }

  #noteEnd(how: string): void {
    const isSpeechless = how === 'exit code 0' && !this.#socket;
    this.#end(
      'ended',
      isSpeechless
        ? `The trainer exited without connecting to the socket in MURMURATION_TRAINER (see ${protocolFile})`
        : `The trainer exited (${how})`,
      meaningOf(how),
    );
  }

  #end(code: 'ended' | 'silent', what: string, meaning = ''): void {
    const { log } = this.#init;
    const lastLine = meaning || log.lastLine();
    this.#fail(
      new TrainerError(`${what}${lastLine ? `: ${lastLine}` : '.'}`, { code, lastLine, output: log.path }),
    );
  }

  #fail(error: TrainerError): void {
    if (this.#over) return;
    this.#over = this.#isClosing ? new TrainerError('The trainer was stopped.', { code: 'closed' }) : error;
    this.#timer?.stop();
    this.#silence.end();
    this.#ready.reject(this.#over);
    this.#order?.answer.reject(this.#over);
    this.#order = undefined;
    this.#socket?.destroy();
    this.#init.program.kill();
    this.#init.door.close();
  }

  /** Gives an order, and waits for its answer, which must be of the `expected` kind. */
  async #give<Kind extends Answer['kind']>(
    request: Request,
    expected: Kind,
    seconds: number,
    onProgress?: Order['onProgress'],
  ): Promise<Extract<Answer, { kind: Kind }>> {
    if (this.#over) throw this.#over;
    if (this.#order) throw new Error('expected no order under way');
    const id = this.#nextId++;
    const stepsMax = request.kind === 'train' ? request.steps : 0;
    const answering = Promise.withResolvers<Answer>();
    this.#order = { id, answer: answering, stepsMax, onProgress };
    this.#expectAnswer(seconds * 1_000 + this.#limits.lateMs);
    // The time of a forward pass is no measure for that of a step.
    if (request.kind !== 'evaluate') this.#silence.begin();
    this.#tell({ ...request, id });
    const answer = await answering.promise;
    if (answer.kind !== expected) throw this.#refuse(nonsense(expected, answer.kind));
    return answer as Extract<Answer, { kind: Kind }>;
  }

  async train(order: TrainOrder, onProgress?: Order['onProgress']): Promise<Trained> {
    const answer = await this.#give({ kind: 'train', ...order }, 'trained', order.seconds, onProgress);
    const { skipped, movable } = answer;
    return { ...progressOf(answer, order.steps), skipped, ...(movable && { movable }) };
  }

  async gradient(order: GradientOrder): Promise<number> {
    return (await this.#give({ kind: 'gradient', ...order }, 'gradient', 0)).loss;
  }

  async clip(order: ClipOrder): Promise<number> {
    const onProgress = (): void => {
      if (!this.#isClosing) this.#expectAnswer(clipSilenceSeconds * 1_000 + this.#limits.lateMs);
    };
    return (await this.#give({ kind: 'clip', ...order }, 'clipped', clipSilenceSeconds, onProgress)).loss;
  }

  async evaluate(order: EvaluateOrder): Promise<readonly number[] | undefined> {
    const { lengths } = await this.#give({ kind: 'evaluate', ...order }, 'evaluated', forwardSeconds);
    if (!lengths || lengths.length === order.outputs.length) return lengths ?? undefined;
    throw this.#refuse(nonsense(`${order.outputs.length} lengths`, `${lengths.length}`));
  }

  #refuse(error: TrainerError): TrainerError {
    this.#fail(error);
    return error;
  }

  stop(keepsDeadline = false): void {
    if (!this.#order) return;
    this.#tell({ kind: 'stop' });
    if (keepsDeadline) return;
    const { lateMs, closeMs } = this.#limits;
    const stepMs = Math.max(closeMs, this.#silence.suspiciousMs ?? lateMs);
    this.#expectAnswer(Math.min(lateMs, stepMs), 'did not stop');
  }

  save(): void {
    this.#tell({ kind: 'save' });
  }

  async close(onSaving?: (bytes: number) => void): Promise<void> {
    const { program } = this.#init;
    this.#isClosing = true;
    if (!this.#over) {
      this.#tell({ kind: 'close' });
      this.#expectWithin(this.#limits.closeMs, 'did not exit');
      const beganMs = Date.now();
      let written = 0;
      const poll = setInterval(() => {
        const bytes = bytesWrittenSince(this.#init.directory, beganMs);
        if (bytes <= written) return;
        written = bytes;
        this.#expectWithin(this.#limits.closeMs + bytes / flushedBytesPerMs, 'did not exit');
        onSaving?.(bytes);
      }, savingPollMs);
      await program.ended;
      clearInterval(poll);
    }
    await program.end();
  }
}

/**
 * Starts a program that trains, and waits until it is ready. Throws `TrainerError`: `wrong-system`, `not-started`,
 * `refused`, `ended`, `silent`, `nonsense`, `disk`, `disk-full`.
 */
export async function startTrainer(init: TrainerInit): Promise<Trainer> {
  const { directory, signal, platform = process.platform } = init;
  if (platform === 'win32')
    throw new TrainerError(
      'External trainers require Linux or macOS, not Windows. Start the peer in WSL 2, or without a trainer.',
      { code: 'wrong-system', platform },
    );
  makeOwnFolder(directory);
  const socket = socketPathOf(directory);
  endLeftProcesses(socket);
  const log = openOutputLog(join(directory, 'output.log'));
  const door = await openDoor(socket);
  const program = await startProgram({ ...init, socket, log }).catch((error) => {
    door.close();
    throw error;
  });
  const life = new TrainerLife({ ...init, program, log, door });
  const abort = (): void => life.abort();
  if (signal?.aborted) abort();
  signal?.addEventListener('abort', abort);
  const { patientMs } = { ...trainerLimits, ...init.limits };
  const waiting = tellWaiting(patientMs, (seconds) =>
    init.onWaiting?.({ seconds, isConnected: life.isConnected, isAtWork: false, output: log.path }),
  );
  const {
    kind: _,
    evaluates,
    saves,
    ...abilities
  } = await life.ready.finally(() => {
    signal?.removeEventListener('abort', abort);
    waiting.stop();
  });
  return {
    ...abilities,
    train: (order, onProgress) => life.train(order, onProgress),
    gradient: (order) => life.gradient(order),
    clip: (order) => life.clip(order),
    ...(evaluates && { evaluate: (order: EvaluateOrder) => life.evaluate(order) }),
    ...(saves && { save: () => life.save() }),
    stop: (keepsDeadline) => life.stop(keepsDeadline),
    close: (onSaving) => life.close(onSaving),
  };
}
