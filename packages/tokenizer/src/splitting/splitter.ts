/** Takes a piece, `text` from `from` to `to`. `isStart` where it is the beginning of all text. */
export type TakePiece = (text: string, from: number, to: number, isStart: boolean) => void;

/** Splits a piece into smaller ones, and gives each to `take`. */
export type Splitter = (text: string, from: number, to: number, isStart: boolean, take: TakePiece) => void;

export interface PreTokenizerSettings {
  readonly type: string;
  readonly pretokenizers?: readonly PreTokenizerSettings[];
  readonly [setting: string]: unknown;
}
