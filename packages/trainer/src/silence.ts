import { second } from '@murmuration/base';
import { startWatchdog, type Watchdog } from '@murmuration/system';
import { silenceTimes } from './defaults.ts';

/** Tells how long something takes, first after `patientMs` and whenever that has doubled, until it is stopped. */
export function tellWaiting(patientMs: number, tell: (seconds: number) => void): { stop(): void } {
  let timer: Watchdog;
  const wait = (ms: number, passedMs: number): void => {
    timer = startWatchdog(ms, () => {
      tell(Math.round((passedMs + ms) / second));
      wait(passedMs + ms, passedMs + ms);
    });
  };
  wait(patientMs, 0);
  return { stop: () => timer.stop() };
}

/** Notices when a program at work says nothing for much longer than it ever did. */
export class Silence {
  readonly #patientMs: number;
  readonly #tell: (seconds: number) => void;
  #longestMs: number | undefined;
  #present: { readonly sinceMs: number; stop(): void } | undefined;

  constructor(patientMs: number, tell: (seconds: number) => void) {
    this.#patientMs = patientMs;
    this.#tell = tell;
  }

  /** Silence of so long is a bad sign; unknown before the program's first word at work. */
  get suspiciousMs(): number | undefined {
    return this.#longestMs === undefined ? undefined : silenceTimes * this.#longestMs;
  }

  /** Its next word is awaited. */
  begin(): void {
    this.end();
    const patientMs = Math.max(this.#patientMs, this.suspiciousMs ?? silenceTimes * this.#patientMs);
    this.#present = { sinceMs: performance.now(), ...tellWaiting(patientMs, this.#tell) };
  }

  end(): void {
    if (!this.#present) return;
    this.#present.stop();
    this.#longestMs = Math.max(this.#longestMs ?? 0, performance.now() - this.#present.sinceMs);
    this.#present = undefined;
  }
}
