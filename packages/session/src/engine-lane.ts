import { Deferred, type Runner, type Task } from './task.ts';

/**
 * The engine changes θ in the order in which the replica decided, whatever each change has to wait for: tasks run
 * one after the other. Training is not in the lane; the engine itself serves the lane's calls between two steps.
 */
export class EngineLane {
  readonly #runner: Runner;
  /** The first one is running. */
  readonly #tasks: Task[] = [];

  constructor(runner: Runner) {
    this.#runner = runner;
  }

  get isEmpty(): boolean {
    return this.#tasks.length === 0;
  }

  /** Runs `task` after all earlier ones; a failure ends the lane's owner, since later tasks build on this one. */
  enqueue(task: Task): void {
    if (this.#tasks.push(task) === 1) this.#runner.spawn(this.#drain());
  }

  /** Waits until the tasks that are in the lane have run. */
  *catchUp(): Task {
    if (this.isEmpty) return;
    const reached = new Deferred();
    this.enqueue(
      (function* (): Task {
        yield;
        reached.resolve();
      })(),
    );
    yield reached;
  }

  *#drain(): Task {
    for (let task = this.#tasks[0]; task; task = this.#tasks[0]) {
      yield;
      try {
        yield* task;
      } catch (error) {
        this.#runner.onFailure(error);
      }
      this.#tasks.shift();
    }
  }
}
