/**
 * A peer's samples with generative replay: some of its own get its tag, and drawn ones of absent peers replace others:
 * token for token in a program with spare rows, and otherwise row for row.
 */
import { createRandom } from '@murmuration/base';
import { type Grade, learnedLength, type RunData, type SampleSource, writeRows } from '@murmuration/datasets';
import {
  createPromptMask,
  exchangeIn,
  type Form,
  instruction,
  isTaggedAt,
  type PromptMask,
  type Tags,
  type Tokens,
} from '@murmuration/recipe/ingredients';
import type { Tokenizer } from '@murmuration/tokenizer';
import type { ReplayRule } from '../steps/absence.ts';
import { novelty, retaggedEvery } from './defaults.ts';
import { Novelty } from './novelty.ts';

export interface DrawnSource {
  /** Whose tag its samples were drawn by, if any. */
  readonly peer: string | undefined;
  readonly form: Form;
  next(): Tokens;
}

export interface DrawnSamples {
  /** Whether own samples may have a tag. */
  readonly allowsTag: boolean;
  /** May draw more. Resolves to the absent peers' tokens as a share of the others'; 0 without samples. */
  prepare(): Promise<number>;
  /** Whose turn it is. */
  pick(): DrawnSource;
}

interface ReplayedTextInit {
  readonly self: string;
  readonly seed: string;
  readonly rule: ReplayRule;
  readonly tokenizer: Tokenizer;
  readonly tags: Tags;
  readonly context: number;
  readonly ignored: number | undefined;
}

const samplesOf = (source: SampleSource): Uint32Array[] => [...(source.sequences?.() ?? [])];

function promptMaskOf(data: RunData, { rule, tokenizer, tags: { frame } }: ReplayedTextInit): PromptMask {
  if (!rule.maskPrompts || !frame) return (prompt) => prompt;
  const source = data.source({ seed: 'instruction', position: 0 });
  const samples: Uint32Array[] = [];
  while (source.position < instruction.prompts) samples.push(...samplesOf(source));
  const prompts = samples
    .flatMap((sample) => exchangeIn([...sample], frame) ?? [])
    .map(({ prompt }) => prompt);
  return createPromptMask(tokenizer, prompts, data.report?.training?.tokens ?? 0);
}

function rowOf(tokens: Tokens, { context, ignored }: ReplayedTextInit): Uint32Array {
  const row = Uint32Array.from(tokens.slice(0, context + 1));
  return ignored === undefined ? row : row.subarray(0, learnedLength(row));
}

/** A row without a loss mask must be full. */
function replayedRow(
  source: DrawnSource,
  isTagged: boolean,
  init: ReplayedTextInit,
  mask: PromptMask,
): { readonly row: Uint32Array; readonly cost: number } {
  const { peer, form } = source;
  const body = [...source.next()];
  while (init.ignored === undefined && body.length <= init.context) body.push(...source.next());
  const row = rowOf(
    isTagged && peer ? init.tags.retagged(body, peer, form, mask) : init.tags.untagged(body, form),
    init,
  );
  return { row, cost: Math.min(body.length, row.length) };
}

function sourceOf(
  own: SampleSource,
  drawn: DrawnSamples,
  init: ReplayedTextInit,
  mask: PromptMask,
): SampleSource {
  const { self, rule, tags, context, ignored } = init;
  let grade: Grade | undefined;
  /** Tokens that may be replayed, and those that have not yet displaced any. */
  let [credit, debt] = [0, 0];
  const kind = new Novelty();
  const random = createRandom(`${init.seed}/replay ${own.position}`);

  const sizeOf = ({ length }: Uint32Array): number => Math.max(1, length - (tags.frame?.head.length ?? 0));

  async function mixed(samples: readonly Uint32Array[], rowsMax: number): Promise<Uint32Array[]> {
    const share = Math.min(rule.replayShare, await drawn.prepare());
    const keptMin = samples.length >> 1;
    const added: Uint32Array[] = [];
    credit = Math.min(0, credit) + share * samples.reduce((sum, sample) => sum + sizeOf(sample), 0);
    if (share > 0) for (const sample of samples) kind.addOwn(sample);
    while (credit > 0 && keptMin + added.length < rowsMax) {
      const source = drawn.pick();
      const { row, cost } = replayedRow(source, random.below(retaggedEvery) === 0, init, mask);
      if (source.peer || kind.isNovel(row)) {
        added.push(row);
        credit -= cost;
        debt += cost;
      } else credit -= cost * novelty.skippedCost;
    }
    const hasSpareRows = rowsMax > samples.length;
    const kept = [...samples];
    for (const sample of samples.slice(keptMin).reverse()) {
      const rows = kept.length + added.length;
      if (rows <= rowsMax && !(hasSpareRows && rows > 1 && debt >= sizeOf(sample))) break;
      debt -= sizeOf(sample);
      kept.pop();
    }
    return [...kept, ...added];
  }

  return {
    get position() {
      return own.position;
    },
    grader: () => grade,
    async fill({ tokens, targets }) {
      const first = own.position;
      const samples = samplesOf(own);
      const rows = await mixed(samples, tokens?.shape[0] ?? 0);
      for (const [at, sample] of samples.entries())
        if (drawn.allowsTag && rows[at] === sample && isTaggedAt(first + at, rule.share))
          rows[at] = rowOf(tags.tagged([...sample], self, mask), init);
      const isOriginal = rows.map((row, at) => row === samples[at]);
      const gradeOwn = own.grader?.();
      grade = (scores) => gradeOwn?.(scores.map((row) => (isOriginal.shift() ? row : undefined)));
      const inputs = tokens?.data as BigInt64Array;
      writeRows(rows, {
        tokens: inputs,
        targets: (targets?.data ?? inputs.slice()) as BigInt64Array,
        columns: context,
        ignored,
      });
    },
  };
}

export const withGenerativeReplay = (
  data: RunData,
  drawn: DrawnSamples,
  init: ReplayedTextInit,
): RunData => ({
  ...data,
  source(order) {
    let mask: PromptMask | undefined;
    return sourceOf(data.source(order), drawn, init, (prompt) => {
      mask ??= promptMaskOf(data, init);
      return mask(prompt);
    });
  },
  tokenFile() {
    const file = data.tokenFile?.();
    return file && init.rule.hasChosen ? { ...file, samples: 'given' } : file;
  },
});
