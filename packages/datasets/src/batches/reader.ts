import type { DataSettings } from '@murmuration/base';
import type { ValueInfo } from '@murmuration/graph';
import type { Recipe } from '@murmuration/recipe';
import type { Tokenizer } from '@murmuration/tokenizer';
import type { ReadingProgress } from './reports.ts';
import type { RunData, SkippedSamples } from './samples.ts';
import type { ValueRules } from './value-rules.ts';

/** Files to read, and what a model wants of them. */
export interface SampleFiles extends DataSettings {
  readonly paths: readonly string[];
  /**
   * What counts as one where training is private: the name of a field whose value says whose a record is. With
   * `document`, `conversation` or `row`, a record without such a field is a unit by itself.
   */
  readonly unit?: string | undefined;
  /** What the peer trains on, where this engine has no `paths`. */
  readonly trainedOn?: readonly string[] | undefined;
  /** Decides what is held out. */
  readonly splitSeed: string;
  readonly batch: number;
  readonly inputs: readonly ValueInfo[];
  readonly rules: ValueRules;
  /** What makes tokens of text. */
  readonly tokenizer: Tokenizer;
  /** Where tokens stay until the next start: the engine's folder. */
  readonly directory: string;
  /** The target that does not count, if the model has one. */
  readonly ignored: number | undefined;
  /** Of a pretrained model: the longest context that it has positions for. */
  readonly modelContext?: number | undefined;
  /** Training and validation cover a conversation's prompts too. An evaluation of whole files still covers the answers alone. */
  readonly learnsPrompts?: boolean | undefined;
  /** The masks of text, and whether a small data set becomes study material. All are off unless given. */
  readonly loss?: Recipe['loss'] | undefined;
  /** Whether a table keeps its `exactRows`. */
  readonly withExactRows?: boolean | undefined;
  /** Only so much text is read, for a look at its beginning. */
  readonly bytesMax?: number | undefined;
  /** Hears how far text is read. */
  readonly onReading?: ((progress: ReadingProgress) => void) | undefined;
  /** Hears of files that were read earlier and are gone. */
  readonly onMissing?: ((files: readonly string[]) => void) | undefined;
  /** Hears of samples to train on that are left out for invalid values. */
  readonly onSkipped?: ((skipped: SkippedSamples) => void) | undefined;
}

/** What the engine must know of a kind of samples. */
export interface SampleReader<Settings> {
  /** Every value that it gives is checked by the rules. Throws `EngineError` as `createEngine` says. */
  read(from: SampleFiles, settings: Settings): RunData | Promise<RunData>;
  /** What is wrong with the inputs of a graph that is to be fed with such samples; absent where any will do. */
  problemOf?(inputs: readonly ValueInfo[]): string | undefined;
  /** Of text, which a model can continue: so many tokens it looks back. */
  contextOf?(settings: Settings): number;
}
