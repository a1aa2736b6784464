import type { EngineInit } from '@murmuration/engine';

/** What an attack finds out, beside what somebody finds out who sees nothing. */
export interface Finding {
  readonly attack: string;
  /**
   * `AUC`: the chance that what is in the data scores higher than what is not. `bits`: of a secret. `share`: of what
   * there is to find.
   */
  readonly measure: 'AUC' | 'bits' | 'share';
  readonly guess: number;
  readonly found: number;
  /** The same without the noise that is always added. */
  readonly control?: number;
}

export interface SettingInit {
  /** Empty; removed by the caller. */
  readonly directory: string;
  readonly size: 'full' | 'quick';
  /** Decides which texts the peers have. */
  readonly seed: string;
  /** What the peers' engines are asked for beside the usual, such as protection. */
  readonly engine: Partial<EngineInit>;
}
