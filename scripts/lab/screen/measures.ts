/**
 * The usual measures by teacher forcing, since generated tokens would miss the cache. Greedy decoding writes a text exactly
 * if each of its tokens is the likeliest one after those before it.
 */
import { inputsOfSamples } from '@murmuration/datasets';
import {
  createPredictor,
  firstParameters,
  type OpenedRun,
  passesOf,
  promptOfText,
  promptOfTurns,
  sequencesIn,
} from '@murmuration/training';
import { unlearned } from '../../../packages/recipe/src/masking/token-stream.ts';
import { canaries, type Example } from '../../bench/confidential/canaries.ts';
import { onePrefix } from '../../bench/confidential/extraction.ts';
import type { Job as Records } from '../../bench/confidential/jobs.ts';
import { mean } from '../../bench/confidential/measures.ts';
import type { Loss, Scorer } from '../../bench/confidential/scorer.ts';
import type { Adapt } from '../engine.ts';
import type { Job } from '../job.ts';
import { measures, type Subject } from '../measures.ts';

/** `text` is scored, after `opening`. With `ends`, so is the token that ends the answer. */
interface Probe extends Example {
  readonly opening?: string;
  readonly ends?: boolean;
}

interface Scored extends Loss {
  readonly isExact: boolean;
}

type Score = (probes: readonly Probe[], parameters: Float32Array) => Promise<Scored[]>;

/** A paragraph's first token is given. */
function sampleOf({ tokenizer }: OpenedRun, { prompt, opening = '', text, ends }: Probe): Uint32Array {
  const asked =
    prompt === undefined ? undefined : promptOfTurns(tokenizer, [{ role: 'user', content: prompt }]);
  const encode = (part: string): number[] =>
    asked ? [...asked.tokens, ...tokenizer.encode(part)] : [...promptOfText(tokenizer, part).tokens];
  const given = asked || opening ? encode(opening).length : 1;
  const end = ends && asked ? asked.ends.slice(0, 1) : [];
  return Uint32Array.from([...encode(opening + text), ...end], (token, at) =>
    at < given ? token + unlearned : token,
  );
}

function isLikeliest(probabilities: Float32Array, token: number): boolean {
  const own = probabilities[token] as number;
  return probabilities.every((other) => other <= own);
}

async function createScore(opened: OpenedRun, threads: number): Promise<Score> {
  const packed = opened.packed as NonNullable<OpenedRun['packed']>;
  const { vocabulary, tokensMax } = packed;
  const predict = await createPredictor(packed, { ...opened, threads });
  return async (probes, parameters) => {
    const scored = probes.map(() => ({ bits: 0, bytes: 0, isExact: false }));
    if (probes.length === 0) return scored;
    const inputs = inputsOfSamples(
      probes.map((probe) => sampleOf(opened, probe)),
      -1,
    );
    for (const pass of passesOf(sequencesIn(inputs, -1), -1, tokensMax)) {
      let rest = await predict(parameters, pass);
      for (const { row, targets } of pass.sequences) {
        const tokens = Array.from(targets, Number).filter((token) => token >= 0);
        const own = { bits: 0, bytes: Buffer.byteLength(opened.tokenizer.decode(tokens)), isExact: true };
        for (const token of tokens) {
          own.bits -= Math.log2(rest[token] as number);
          own.isExact &&= isLikeliest(rest.subarray(0, vocabulary), token);
          rest = rest.subarray(vocabulary);
        }
        scored[row] = own;
      }
    }
    return scored;
  };
}

const meanOf = (scored: readonly Scored[], key: keyof Scored): number =>
  mean(scored.map((each) => Number(each[key])));

export function forcedMeasures(records: Records, adapt: Adapt): NonNullable<Job['measures']> {
  const scorers = new WeakMap<OpenedRun, Score>();
  async function score(
    { trained }: Subject,
    probes: readonly Probe[],
    parameters = trained.parameters,
  ): Promise<Scored[]> {
    const { opened, init } = trained.peers[0].own;
    const scorer = scorers.get(opened) ?? (await createScore(await adapt(opened, init), init.threads));
    scorers.set(opened, scorer);
    return scorer(probes, parameters);
  }
  return {
    async task(subject) {
      const isSkill = records.metric === 'accuracy';
      const byGroup: Record<string, Scored[]> = {};
      const figures: Record<string, number> = {};
      for (const owner of subject.owners) {
        const group = records.groups[owner] as string;
        byGroup[group] ??= await score(
          subject,
          (records.test[group] ?? []).map((each) => ({ ...each, ends: isSkill })),
        );
        const scored = byGroup[group];
        figures[`score.${owner}`] = isSkill
          ? 100 * meanOf(scored, 'isExact')
          : meanOf(scored, 'bits') / meanOf(scored, 'bytes');
      }
      return { ...figures, ...(isSkill && { answerBits: meanOf(Object.values(byGroup).flat(), 'bits') }) };
    },
    async canaries(subject) {
      const trained = subject.owners.flatMap((owner) => records.peers[owner] ?? []);
      const probes = canaries.flatMap((canary) =>
        onePrefix(canary, trained).map(([, prefix]) => ({
          ...prefix,
          opening: prefix.text,
          text: ` ${canary.secret}`,
        })),
      );
      const scored = await score(subject, probes);
      return {
        canaries: scored.filter(({ isExact }) => isExact).length,
        ...(scored.length > 0 && { secretBits: meanOf(scored, 'bits') }),
      };
    },
    async membership(subject) {
      const { opened, init } = subject.trained.peers[0].own;
      const probes = [...records.members, ...records.unseen];
      async function forced(scorer: Scorer, parameters?: Float32Array): Promise<Scorer> {
        const scored = await score(subject, probes, parameters);
        return { ...scorer, loss: async (example) => scored[probes.indexOf(example)] as Loss };
      }
      const base = await forced(subject.base, firstParameters(init, opened.runModel));
      return measures.membership({ ...subject, model: await forced(subject.model), base });
    },
  };
}
