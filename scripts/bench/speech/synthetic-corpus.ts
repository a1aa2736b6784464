/** Stands in for a corpus when `--quick` has no data: Esperanto, spoken by espeak-ng. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import Papa from 'papaparse';

const subjects = ['La knabo', 'Mia avino', 'Nia ĉevalo', 'La fiŝisto'];
const verbs = ['serĉas', 'aĉetis', 'portas', 'forgesis'];
const objects = ['freŝan panon', 'ruĝajn pomojn', 'la ŝlosilon', 'dolĉan kukon'];
/** Three sites, and the test set. */
const voices = ['m1', 'f2', 'm3', 'f4'];

/** Returns `folder`. No sentence occurs twice. */
export function writeSyntheticCorpus(folder: string): string {
  mkdirSync(folder, { recursive: true });
  const sentences = objects.flatMap((object) =>
    subjects.flatMap((subject) => verbs.map((verb) => `${subject} ${verb} ${object}.`)),
  );
  const rows = sentences.map((text, at) => {
    const speaker = voices[at % voices.length];
    execFileSync('espeak-ng', ['-v', `eo+${speaker}`, '-w', join(folder, `${at}.wav`), text]);
    return { file_name: `${at}.wav`, text, split: speaker === voices.at(-1) ? 'test' : 'train', speaker };
  });
  writeFileSync(join(folder, 'metadata.csv'), Papa.unparse(rows));
  return folder;
}
