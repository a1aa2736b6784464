import { minute, second } from '@murmuration/base';

/** Each founder trains on one language, the late peer on a fifth; no other peer reads it. */
export const languages = {
  founders: ['fr', 'hi', 'ar', 'ru'],
  late: 'es',
} as const;

const names: Readonly<Record<string, string>> = {
  fr: 'French',
  hi: 'Hindi',
  ar: 'Arabic',
  ru: 'Russian',
  es: 'Spanish',
  zh: 'Chinese',
};

export const languageName = (language: string): string => names[language] ?? language;

/** A decoder-only transformer of about 0.9 million parameters on bytes. */
export const model = { context: 128, width: 128, layers: 4, heads: 4 } as const;

/** Chosen by measuring, for a run of a few minutes; see the package's README. */
export const training = {
  steps: 5,
  /** A round takes a fifth of a second when the engines pause for it, and stale steps cost more than that. */
  overlapSteps: 0,
  batch: 8,
  /** Learns faster at first than the defaults of runs, which are for longer ones. */
  inner: { learningRate: 4e-3, optimizer: { kind: 'adamw', beta1: 0.9, beta2: 0.99, epsilon: 1e-8 } },
  feedback: 0.95,
  ahead: 0.2,
  momentsEvery: 16,
  k: 64,
  kMin: 64,
  snapshotEvery: 16,
  /** Short, since everybody is on one machine; a few times what a busy engine needs to answer. */
  graceMs: 2_000,
  viewTimeoutMs: 4_000,
} as const;

/** When things happen, as shares of the run's rounds. */
export const script = {
  killAt: 0.3,
  restartAt: 0.38,
  lateAt: 0.5,
} as const;

/** Held-out text per language for the closing table: about a quarter of it. */
export const evaluationBytesMax = 65_536;
/** Without one more certified round for this long the demo gives up. */
export const stallTimeoutMs: number = 2 * minute;
export const stopGraceMs: number = 5 * second;
/** Lines of a peer's error output that are kept to explain an exit. */
export const stderrLinesMax = 20;
/** After the last round each peer reports its traffic once more; it does so every second. */
export const lastStatusMs: number = 1.5 * second;
/** The killed peer stays away at least this long, so that its absence can be seen. */
export const absenceMinMs: number = 3 * second;

/** `murmur demo --parts`. Peers and newcomer read different files of a language. */
export const partsStory = {
  languages: ['fr', 'hi', 'ar', 'ru', 'es', 'zh'],
  files: { peer: 'docs.txt', newcomer: 'frequent_questions.txt' },
  /** A peer holds 160,000 parameters, and the model has four times as many. Six peers on few cores need longer rounds. */
  trunk: {
    options: ['--parts', '60%', '--width', '64', '--layers', '2', '--heads', '2', '--name', 'demo'],
    steps: 480,
    stepsPerRound: 12,
  },
  partRounds: 8,
  killed: 'hi',
  withdrawn: 'ru',
  sentenceLength: 60,
} as const;
