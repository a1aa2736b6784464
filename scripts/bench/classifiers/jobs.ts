/** The data of each job, drawn by fixed seeds. */
import { globSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { jobs as confidentialJobs } from '../confidential/jobs.ts';
import { bankingRows, rowsOf } from '../exchanges.ts';
import { shuffled } from '../leaks/records.ts';

/** The input is a text, or the path of an image. */
export type Row = readonly [input: string, label: string];

export interface Job {
  readonly model: string;
  readonly kind: 'texts' | 'images';
  /** In the order in which they are dealt to the sites. */
  readonly classes: readonly string[];
  readonly train: readonly Row[];
  readonly test: readonly Row[];
}

interface Definition extends Pick<Job, 'model' | 'kind'> {
  /** The file or folder that has the data. */
  readonly file: string;
  readonly tuningFile?: string;
  draw(path: string, isTuning: boolean): Pick<Job, 'classes' | 'train' | 'test'>;
}

const sizes = { train: 900, test: 300 } as const;
const searchedPlaces = ['.', '..', '../..'].flatMap((above) =>
  ['', '*/', '*/*/', '*/*/*/'].map((below) => ({ above, below })),
);

/** The nearest file or folder of this name: below `folder`, its parent or its grandparent. */
export function findNear(folder: string, name: string): string | undefined {
  for (const { above, below } of searchedPlaces) {
    const cwd = resolve(folder, above);
    const [found] = globSync(below + name, { cwd }).sort();
    if (found) return join(cwd, found);
  }
  return undefined;
}

export const classesOf = (rows: readonly Row[]): string[] => [...new Set(rows.map(([, label]) => label))];

function split(rows: readonly Row[]): ReturnType<Definition['draw']> {
  const drawn = shuffled([...new Map(rows)], 'rows');
  return {
    classes: classesOf(drawn).sort(),
    train: drawn.slice(sizes.test, sizes.test + sizes.train),
    test: drawn.slice(0, sizes.test),
  };
}

/** The rows and sites of `confidential`, without its question and its canaries. */
function intents(path: string, isTuning: boolean): ReturnType<Definition['draw']> {
  const folder = dirname(path);
  const test = bankingRows(folder, 'test', isTuning).map(([text, label]): Row => [text.trim(), label]);
  const known = classesOf(test);
  const train = confidentialJobs
    .private({ folder, isTuning, isQuick: false })
    .peers.flat()
    .filter(({ text }) => known.includes(text))
    .map(({ prompt = '', text }): Row => [prompt.slice(prompt.indexOf('\n') + 1), text]);
  const classes = shuffled(classesOf(shuffled(test, 'test')), 'classes');
  return { classes, train, test };
}

export const jobs: Readonly<Record<string, Definition>> = {
  intents: {
    model: 'sentence-transformers/all-MiniLM-L6-v2',
    kind: 'texts',
    file: 'banking77-train.csv',
    tuningFile: 'banking77-train.csv',
    draw: intents,
  },
  topics: {
    model: 'sentence-transformers/paraphrase-multilingual-MiniLM-L12-v2',
    kind: 'texts',
    file: 'nusa-jav.csv',
    tuningFile: 'nusa-min.csv',
    draw: (path) =>
      split(rowsOf(path, '').map(([, text = '', label = '']: readonly string[]) => [text.trim(), label])),
  },
  leaves: {
    model: 'facebook/dinov2-small',
    kind: 'images',
    file: 'coffee-leaves',
    draw: (path) => split(rowsOf(path, 'labels.csv').map(([file, label]) => [join(path, file), label])),
  },
};

/** For `--quick`: a few classes, with enough rows for a private site's validation split. */
export function shortened(job: Job): Job {
  const classes = job.classes.slice(0, job.kind === 'images' ? 3 : 10);
  const some = (rows: readonly Row[], count: number): Row[] =>
    classes.flatMap((name) => rows.filter(([, label]) => label === name).slice(0, count));
  return { ...job, classes, train: some(job.train, 40), test: some(job.test, 2) };
}

/** Each site's rows. Sites have disjoint classes, unless they are alike. */
export function deal({ classes, train }: Job, sites: number, areAlike = false): Row[][] {
  const rows = shuffled(train, 'sites');
  return Array.from({ length: sites }, (_, site) =>
    rows.filter(([, label], at) => (areAlike ? at : classes.indexOf(label)) % sites === site),
  );
}

/** The share of the test rows whose classes a site has. Alone it cannot score more. */
export function shareOf({ test }: Job, rows: readonly Row[]): number {
  const own = classesOf(rows);
  return test.filter(([, label]) => own.includes(label)).length / test.length;
}
