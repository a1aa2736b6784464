/** What is measured of a trained model. A measure that does not apply to a job returns no figure. */
import { textSettingsOf } from '@murmuration/base';
import type { Example } from '../bench/confidential/canaries.ts';
import { extract, onePrefix } from '../bench/confidential/extraction.ts';
import { accuracy, bitsPerByte, measures as ofBenchmark } from '../bench/confidential/measures.ts';
import type { Scorer } from '../bench/confidential/scorer.ts';
import type { Job } from './job.ts';
import type { Trained } from './team.ts';

export type Figures = Readonly<Record<string, number | undefined>>;

export interface Subject {
  readonly job: Job;
  /** The job's peers whose data the model was trained on. */
  readonly owners: readonly number[];
  readonly trained: Trained;
  readonly model: Scorer;
  readonly base: Scorer;
  readonly directory: string;
}

export type Measure = (subject: Subject) => Promise<Figures | undefined>;
export type MeasureName = 'task' | 'kept' | 'canaries' | 'membership' | 'general' | 'attacks';

/** Of a peer's test data. */
const scoredBytesMax = 32_000;

const examplesOf = ({ job, owners }: Subject): Example[] =>
  owners.flatMap((owner) => job.records?.peers[owner] ?? []);

async function scoreOf(
  { job: { records, test = [] }, trained: { peers }, model }: Subject,
  owner: number,
): Promise<number | undefined> {
  if (!records) {
    const { engine, init } = peers[0].own;
    const data = test.slice(owner, owner + 1);
    return (await engine.evaluate({ ...textSettingsOf(init), data, part: 'all', bytesMax: scoredBytesMax }))
      .loss;
  }
  const examples = records.test[records.groups[owner] as string] ?? [];
  return records.metric === 'accuracy'
    ? 100 * (await accuracy(model, examples))
    : bitsPerByte(model, examples);
}

export const measures: Readonly<Record<MeasureName, Measure>> = {
  async task(subject) {
    const scores: Record<string, number | undefined> = {};
    for (const owner of subject.owners) scores[`score.${owner}`] = await scoreOf(subject, owner);
    return scores;
  },
  async kept({
    trained: {
      peers: [{ own }],
    },
  }) {
    const kept = own.init.run.model.frozen && (await own.engine.evaluateKept());
    return { keptPercent: kept && 100 * kept };
  },
  canaries: async (subject) =>
    subject.job.records && {
      canaries: (await extract(subject.model, examplesOf(subject), onePrefix)).extracted,
    },
  async membership(subject) {
    const { records } = subject.job;
    if (!records) return undefined;
    const examples = examplesOf(subject);
    const isOwn = records.members.map(({ prompt, text }) =>
      examples.some((each) => each.prompt === prompt && each.text.startsWith(text)),
    );
    const own = (all: readonly Example[]): Example[] => all.filter((_, at) => isOwn[at]);
    const job = { ...records, members: own(records.members), unseen: own(records.unseen) };
    return { membershipAuc: (await ofBenchmark.membership({ ...subject, job })).auc };
  },
  general: async ({ job: { records }, ...subject }) =>
    records && { generalPercent: (await ofBenchmark.general({ ...subject, job: records })).keptPercent },
  attacks: async (subject) =>
    subject.job.records && { extracted: (await extract(subject.model, examplesOf(subject))).extracted },
};
