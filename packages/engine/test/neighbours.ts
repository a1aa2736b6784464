/** Models and data of every kind for differential privacy: records of patients, any of whom can be left out. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createRandom, nameBlob, type RunConfigInput } from '@murmuration/base';
import { createGraphBuilder, gpt, int, type Model, renameValues } from '@murmuration/graph';
import sharp from 'sharp';
import { bytesOf, npyFile } from '../../../test/npy-files.ts';
import { classifier } from '../../../test/tiny-classifier.ts';

export interface Visit {
  readonly patient: number;
  /** Six numbers below 16; the first one is the class, too. */
  readonly values: readonly number[];
}

export interface DataKind {
  model(layers: { dropout: number; normalized: boolean }): Model;
  readonly data: NonNullable<RunConfigInput['data']>;
  readonly tokenizer?: Uint8Array;
  write(folder: string, visits: readonly Visit[]): void | Promise<void>;
}

/** One to three visits of each. */
export function visitsOf(patients: number, seed: string): Visit[] {
  const random = createRandom(seed);
  return Array.from({ length: patients }, (_, patient) =>
    Array.from({ length: 1 + random.below(3) }, () => ({
      patient,
      values: Array.from({ length: 6 }, () => random.below(16)),
    })),
  ).flat();
}

const words = 'a b c d e f g h i j k l m n o p'.split(' ');
const textOf = (values: readonly number[]): string => values.map((value) => words[value]).join(' ');
const classOf = ({ values }: Visit): number => (values[0] as number) % 3;
const writeLines = (folder: string, records: readonly object[]): void =>
  writeFileSync(join(folder, 'visits.jsonl'), records.map((each) => `${JSON.stringify(each)}\n`).join(''));

/** With dropout behind the embeddings. */
function transformer(vocabulary: number, dropout: number): Model {
  const model = gpt({ vocabulary, context: 12, width: 8, layers: 1, heads: 1 });
  if (dropout === 0) return model;
  const at = model.graph.nodes.findIndex(
    ({ operator, inputs }) => operator === 'Gather' && inputs[1] === 'tokens',
  );
  const [embedded = ''] = model.graph.nodes[at]?.outputs ?? [];
  const before = model.graph.nodes
    .slice(0, at + 1)
    .map((node) => renameValues(node, (name) => (name === embedded ? 'whole' : name)));
  const graph = createGraphBuilder('dropout', { ...model, graph: { ...model.graph, nodes: before } });
  const on = graph.initializer({ name: 'on', type: 'bool', shape: [], data: Uint8Array.of(1) });
  const ratio = graph.initializer({
    name: 'ratio',
    type: 'float32',
    shape: [],
    data: bytesOf(Float32Array.of(dropout)),
  });
  graph.node('Dropout', ['whole', ratio, on], {}, embedded);
  const made = graph.model();
  return {
    ...made,
    graph: { ...made.graph, nodes: [...made.graph.nodes, ...model.graph.nodes.slice(at + 1)] },
  };
}

/** The classifier of arrays on images of two pixels. */
function imageClassifier(layers: { dropout: number; normalized: boolean }): Model {
  const model = classifier(layers);
  const front = createGraphBuilder('images');
  const image = front.input('image', 'uint8', ['n', 1, 2, 3]);
  front.node('Flatten', [front.node('Cast', [image], { to: int(1) }, 'floats')], {}, 'pixels');
  const { inputs, nodes } = front.model().graph;
  const others = model.graph.inputs.filter(({ name }) => name !== 'pixels');
  return {
    ...model,
    graph: { ...model.graph, inputs: [...inputs, ...others], nodes: [...nodes, ...model.graph.nodes] },
  };
}

const special = ['<unk>', '<user>', '<assistant>', '<end>'];
const tokenizer = Buffer.from(
  JSON.stringify({
    added_tokens: special.map((content, id) => ({ id, content, special: true, normalized: false })),
    pre_tokenizer: { type: 'BertPreTokenizer' },
    model: {
      type: 'WordLevel',
      unk_token: '<unk>',
      vocab: Object.fromEntries([...special, ...words].map((word, id) => [word, id])),
    },
  }),
);
const chat =
  "{% for m in messages %}<{{ m['role'] }}>{{ m['content'] }}<end>{% endfor %}{% if add_generation_prompt %}<assistant>{% endif %}";

export const dataKinds: Readonly<Record<string, DataKind>> = {
  text: {
    model: ({ dropout }) => transformer(260, dropout),
    data: { kind: 'text', context: 12, tokenizer: 'bytes' },
    write: (folder, visits) =>
      writeLines(
        folder,
        visits.map(({ patient, values }) => ({
          patient,
          text: textOf([...values, ...values].slice(classOf({ patient, values }) * 4)),
        })),
      ),
  },
  conversations: {
    model: ({ dropout }) => transformer(20, dropout),
    data: {
      kind: 'text',
      context: 12,
      tokenizer: { file: nameBlob(tokenizer).cid, bytes: tokenizer.length, vocabulary: 20, end: 3, chat },
    },
    tokenizer,
    write: (folder, visits) =>
      writeLines(
        folder,
        visits.map(({ patient, values }) => ({
          patient,
          prompt: textOf(values.slice(0, 3)),
          completion: textOf(values.slice(3 + ((values[0] as number) % 3))),
        })),
      ),
  },
  arrays: {
    model: classifier,
    data: { kind: 'arrays' },
    write(folder, visits) {
      const column = (of: (visit: Visit) => number) =>
        npyFile('<i4', [visits.length], bytesOf(Int32Array.from(visits, of)));
      writeFileSync(
        join(folder, 'pixels.npy'),
        npyFile('|u1', [visits.length, 6], Uint8Array.from(visits.flatMap(({ values }) => values))),
      );
      writeFileSync(join(folder, 'label.npy'), column(classOf));
      writeFileSync(
        join(folder, 'patient.npy'),
        column(({ patient }) => patient),
      );
    },
  },
  images: {
    model: imageClassifier,
    data: { kind: 'arrays' },
    async write(folder, visits) {
      mkdirSync(join(folder, 'png'));
      const lines = ['file,label,patient'];
      for (const visit of visits) {
        const name = `${visit.patient}-${visit.values.join('-')}.png`;
        const image = sharp(Uint8Array.from(visit.values), { raw: { width: 2, height: 1, channels: 3 } });
        writeFileSync(join(folder, 'png', name), await image.png().toBuffer());
        lines.push(`${name},${classOf(visit)},${visit.patient}`);
      }
      writeFileSync(join(folder, 'labels.csv'), `${lines.join('\n')}\n`);
    },
  },
};
