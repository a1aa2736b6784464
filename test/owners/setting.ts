/** The data, the model and the options that turn a sequence's features on. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createRandom } from '@murmuration/base';
import type { PeerRequest, TrainRequest } from '@murmuration/run';
import { writeTinyChatModel } from '../tiny-chat-model.ts';
import { tinyEncoders, writeEncoder } from '../tiny-encoders.ts';
import { peerOptions } from '../train/local-peer.ts';
import type { Sequence } from './sequence.ts';

export interface Setting {
  readonly run: Partial<TrainRequest>;
  readonly peer: Partial<PeerRequest>;
  readonly privacy: Required<Pick<PeerRequest, 'privacy' | 'privacyUnits'>>;
  readonly extension: string;
  /** Different for each name. */
  records(name: string): string;
  readonly unusable: string;
}

const words = 'swift wren heron crane robin finch raven stork eagle swan owl lark'.split(' ');

/** Only in the column that owners leave out. */
export const rawText = 'The patient is called by name .';
export const documentsInFile = 12;

const lines =
  (count: number, line: (below: (limit: number) => number) => string) =>
  (name: string): string => {
    const random = createRandom(name);
    return Array.from({ length: count }, () => `${line((limit) => random.below(limit))}\n`).join('');
  };
const documents = lines(documentsInFile, (below) =>
  JSON.stringify({
    text: rawText,
    redacted: `${Array.from({ length: 10 }, () => words[below(words.length)]).join(' ')} .`,
  }),
);
const rows = lines(
  150,
  (below) => `${below(9_000) / 100},${below(9_000) / 100},${below(2) ? 'sick' : 'well'}`,
);
const notes = lines(150, (below) => {
  const [word, outcome] = below(2) ? ['bad', 'sick'] : ['good', 'well'];
  const text = Array.from({ length: 8 }, () => [word, 'the', 'is', '.'][below(4)]).join(' ');
  return `${text},${outcome}`;
});
const tooLong = ['user', 'assistant'].map((role) => ({ role, content: 'owl lark '.repeat(300) }));
const plan = { path: 'plan.toml', text: 'models = [{ name = "crude", covariates = ["age"] }]' };
const tables = {
  table: (name?: string) => `age,weight,outcome\n${name ? rows(name) : ''}`,
  classify: (name?: string) => `text,outcome\n${name ? notes(name) : ''}`,
};

/** Tables are cheapest, but study material, parts and rendezvous by default need a language model. */
export function taskOf({ features, seed }: Sequence): 'table' | 'pretrain' | 'fine-tune' | 'classify' {
  if (features.includes('sums')) return 'classify';
  if (features.includes('plan')) return 'table';
  if (features.includes('mixed')) return 'fine-tune';
  if (features.includes('study') || (features.includes('parts') && seed % 3 === 0)) return 'fine-tune';
  const needsText = features.includes('parts') || features.includes('rendezvous');
  return needsText || seed % 2 === 0 ? 'pretrain' : 'table';
}

export async function settingOf(sequence: Sequence, folder: string): Promise<Setting> {
  const has = (feature: Sequence['features'][number]): boolean => sequence.features.includes(feature);
  const [task, model, schema] = [taskOf(sequence), join(folder, 'model'), join(folder, 'example.csv')];
  const isTable = task === 'table' || task === 'classify';
  if (task === 'table') writeFileSync(schema, tables.table('example'));
  if (task === 'classify') writeEncoder(model, tinyEncoders.bert);
  if (task === 'fine-tune')
    await writeTinyChatModel(model, `${words.join(' ')} . ?`, { width: 8, layers: 1 });
  const models = {
    table: { label: 'outcome', schema },
    classify: { model, label: 'outcome', field: 'text', classes: ['sick', 'well'] },
    pretrain: { width: 4, layers: 1, heads: 1, context: 8, ...(has('parts') && { parts: 0.5, width: 8 }) },
    'fine-tune': {
      model,
      ...(has('parts') && { name: 'birds', part: {} }),
      ...(!has('study') && !has('mixed') && { replay: 0 }),
    },
  };
  const hasOverrides = sequence.seed % 19 === 7;
  const privacy = {
    privacy: { epsilon: 8, delta: 1e-6, unit: isTable ? 'row' : 'document' },
    privacyUnits: isTable ? 150 : 12,
  };
  return {
    run: {
      ...models[task],
      ...(!has('mixed') && !has('sums') && { rounds: has('fast') ? 100_000 : 40 }),
      ...(sequence.seed % 7 === 5 && { seed: sequence.seed }),
      ...(hasOverrides && { set: { 'schedule.warmupSteps': 3 } }),
      grace: 2,
      steps: 1,
      batch: 4,
      accumulate: 1,
      ...(has('pools') && { pool: 4, minRound: 3 }),
    },
    peer: {
      ...peerOptions,
      device: 'cpu',
      ...(hasOverrides && { set: { 'loss.goldfishEvery': 3 } }),
      ...(!isTable && { exclude: ['draft.*'], field: 'redacted' }),
      ...(has('privacy') && !has('mixed') && privacy),
      ...(has('plan') && { plan }),
      ...(has('turns') && { handsOver: true }),
      ...(has('turns') && has('asked') && { set: { 'merge.interpolation': 0.5 } }),
      ...(has('trainer') && { trainer: ['random-trainer'] }),
      // The defaults: a peer that is confined to loopback declines rendezvous for that reason alone.
      ...(has('rendezvous') && { listen: undefined, mdns: undefined, mapPort: false }),
    },
    privacy,
    extension: isTable ? 'csv' : 'jsonl',
    records: isTable ? tables[task] : documents,
    unusable: isTable
      ? tables[task]()
      : { pretrain: '', 'fine-tune': JSON.stringify({ redacted: tooLong }) }[task],
  };
}
