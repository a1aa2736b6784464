/** Pairs recordings with their transcripts, in any layout. It opens no recording. */

import { readdirSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { EngineError, withHint } from '@murmuration/base';
import { type Cue, cuesOfSubtitles, findFiles, pathOfFound } from '@murmuration/documents';
import { withEngineErrors } from '../errors.ts';
import { audioName } from './decode-audio.ts';
import { clipsMax } from './defaults.ts';
import { createTranscriptReader, type TranscriptReader } from './transcript-reader.ts';
import { clipsOfTable, readElan } from './transcripts.ts';

export interface Clip {
  readonly path: string;
  /** In seconds; absent for a whole file. */
  readonly start?: number;
  readonly end?: number;
  readonly text: string;
  /** Its table puts it into the test set. */
  readonly isTest?: boolean;
}

export interface SkippedClip {
  /** A path, and for a part of a recording its time. */
  readonly name: string;
  readonly reason: string;
}

export interface FoundClips {
  readonly clips: readonly Clip[];
  readonly skipped: readonly SkippedClip[];
  /** The ELAN tiers that were read. */
  readonly tiers: readonly string[];
  /** Guesses that may give wrong transcripts. */
  readonly warnings: readonly string[];
}

export const nameOfClip = ({ path, start }: Clip): string =>
  start === undefined ? path : `${path} at ${start.toFixed(1)} s`;

const tableName = /\.(csv|tsv|jsonl)$/i;
const cuesName = /\.(eaf|srt|vtt)$/i;
const textName = /\.(txt|lab)$/i;

const folded = (name: string): string => name.normalize().toLowerCase();
const stemOf = (name: string): string => name.replace(/\.[^./\\]+$/, '');

/** Files by name, whatever its case and normalization. A recording is also found without its extension. */
class Folders {
  readonly #listed = new Map<string, ReadonlyMap<string, string>>();

  named(folder: string, name: string): string | undefined {
    return this.#list(folder).get(folded(name));
  }

  /** Tables and ELAN files often have the paths of another machine, or of files that were converted since. */
  recording(folder: string, written: string): string | undefined {
    const path = written.replaceAll('\\', '/');
    const parents = [dirname(path), '.', basename(dirname(path)), 'clips', 'wavs', 'audio'];
    for (const name of [basename(path), stemOf(basename(path))])
      for (const parent of parents) {
        const found = this.named(resolve(folder, parent), name);
        if (found && audioName.test(found)) return found;
      }
    return undefined;
  }

  #list(folder: string): ReadonlyMap<string, string> {
    const known = this.#listed.get(folder);
    if (known) return known;
    let names: readonly string[] = [];
    try {
      names = readdirSync(folder).sort();
    } catch {
      // Most guesses are no folder.
    }
    const stems = names.flatMap((name) => (audioName.test(name) ? [[stemOf(name), name]] : []));
    const keyed = [...stems, ...names.map((name) => [name, name])];
    const listed = new Map(keyed.map(([key = '', name = '']) => [folded(key), join(folder, name)]));
    this.#listed.set(folder, listed);
    return listed;
  }
}

class Search {
  readonly clips: Clip[] = [];
  readonly skipped: SkippedClip[] = [];
  readonly tiers = new Set<string>();
  /** Those that could have been meant instead. */
  readonly otherTiers = new Set<string>();
  /** The file that has each recording's transcript, by the recording's path without its extension. */
  readonly #sources = new Map<string, string>();
  readonly #folders = new Folders();
  readonly #field: string | undefined;
  readonly #reader: TranscriptReader;

  constructor(field: string | undefined, reader: TranscriptReader) {
    this.#reader = reader;
    this.#field = field;
  }

  /** Common Voice lists its clips several times, and also the rejected ones. */
  takeTable(path: string, isNamed: boolean): void {
    const folder = dirname(path);
    const validated = this.#folders.named(folder, 'validated.tsv');
    if (validated && path !== validated && !isNamed) return;
    const recordingOf = (written: string): string | undefined => this.#folders.recording(folder, written);
    const listedIn = (table: string) =>
      clipsOfTable(this.#reader.read(table), (written) => recordingOf(written) !== undefined, this.#field);
    this.#attempt(path, () => {
      const tests = path === validated && this.#folders.named(folder, 'test.tsv');
      const tested = new Set(tests ? listedIn(tests).map(({ file }) => file) : []);
      const isTestTable = !isNamed && stemOf(basename(path)) === 'test';
      for (const { file, isTest, problem, ...spoken } of listedIn(path)) {
        const recording = recordingOf(file);
        const skip = (reason: string): number => this.skipped.push({ name: join(folder, file), reason });
        const isAgain = recording && this.#sources.get(stemOf(recording)) === path;
        if (!recording) skip('the file is missing');
        else if (!isAgain && !this.#claim(recording, path)) continue;
        else if (problem) skip(problem);
        else if (isAgain && spoken.start === undefined)
          skip('only its first row is used. For several, add the columns start and end');
        else this.#add({ path: recording, ...spoken, isTest: isTest || isTestTable || tested.has(file) });
      }
    });
  }

  takeCues(path: string): void {
    this.#attempt(path, () => {
      const text = this.#reader.read(path);
      const {
        cues,
        media = [],
        tiers = [],
        otherTiers = [],
      }: Partial<ReturnType<typeof readElan>> & { cues: readonly Cue[] } = /\.eaf$/i.test(path)
        ? readElan(text, this.#field)
        : { cues: cuesOfSubtitles(text) };
      // Subtitles are often named like talk.qu.srt, which is found as talk.qu or talk.
      const [recording] = [stemOf(basename(path)), ...media].flatMap(
        (name) => this.#folders.recording(dirname(path), name) ?? [],
      );
      if (!recording) throw new Error('no recording of the same name is beside it');
      if (cues.length === 0) throw new Error('it has no timed text');
      if (!this.#claim(recording, path))
        throw new Error(
          `${basename(this.#sources.get(stemOf(recording)) ?? '')} is used instead. If that is a translation, move it away`,
        );
      for (const tier of tiers) this.tiers.add(tier);
      for (const tier of otherTiers) this.otherTiers.add(tier);
      for (const cue of cues.toSorted((one, other) => one.start - other.start))
        this.#add({ path: recording, ...cue });
    });
  }

  takeRecording(path: string): void {
    if (this.#sources.has(stemOf(path))) return;
    const names = [stemOf(basename(path)), basename(path)].flatMap((stem) =>
      ['eaf', 'srt', 'vtt', 'txt', 'lab'].map((ending) => `${stem}.${ending}`),
    );
    const [beside] = names.flatMap((name) => this.#folders.named(dirname(path), name) ?? []);
    if (!beside) this.skipped.push({ name: path, reason: 'it has no transcript' });
    else if (!textName.test(beside)) this.takeCues(beside);
    else if (this.#claim(path, beside))
      this.#attempt(beside, () => this.#add({ path, text: this.#reader.read(beside) }));
  }

  #claim(recording: string, source: string): boolean {
    return !this.#sources.has(stemOf(recording)) && Boolean(this.#sources.set(stemOf(recording), source));
  }

  #add(given: Clip): void {
    const clip = {
      ...given,
      text: given.text
        .normalize()
        .replace(/[\s\p{Cc}]+/gu, ' ')
        .trim(),
    };
    const { start = 0, end = 1, text } = clip;
    const reason = text ? !(start < end) && 'its times are invalid' : 'its transcript is empty';
    if (reason) this.skipped.push({ name: nameOfClip(clip), reason });
    else this.clips.push(clip);
  }

  #attempt(path: string, read: () => void): void {
    try {
      read();
    } catch (error) {
      if (this.skipped.findLast(({ name }) => name === path)) return;
      this.skipped.unshift({ name: path, reason: (error as Error).message });
    }
  }
}

const filesIn = (paths: readonly string[]): readonly string[] =>
  withEngineErrors(() => findFiles(paths).files.map(pathOfFound));

/** A file that is named counts whatever its extension. Throws `EngineError` `bad-data-path`. */
export const findRecordings = (paths: readonly string[]): readonly string[] =>
  filesIn(paths).filter((path) => audioName.test(path) || paths.includes(path));

/** `field` names a table's column, a tier of ELAN, or the language in a subtitle file's name. Throws `EngineError` `bad-data-path`. */
export function findClips(given: readonly string[], field?: string): FoundClips {
  const paths = given.map((path) => resolve(path));
  const files = filesIn(paths);
  const reader = createTranscriptReader(
    files.filter((path) => [tableName, cuesName, textName].some((name) => name.test(path))),
  );
  const search = new Search(field, reader);
  const rankOf = (path: string): number => (stemOf(path).endsWith(`.${field}`) ? 0 : path.length);
  if (paths.some((path) => files.includes(path)) || files.some((path) => audioName.test(path))) {
    for (const path of files.filter((each) => tableName.test(each)))
      search.takeTable(path, paths.includes(path));
    for (const path of files
      .filter((each) => cuesName.test(each))
      .sort((one, other) => rankOf(one) - rankOf(other)))
      search.takeCues(path);
    for (const path of files.filter((each) => audioName.test(each))) search.takeRecording(path);
  }
  const { clips, skipped, tiers, otherTiers } = search;
  if (clips.length > clipsMax)
    throw new EngineError(
      `Cannot use ${given.join(', ')}: it has ${clips.length} clips, and the limit is ${clipsMax}. Pass fewer.`,
      { code: 'bad-data-path' },
    );
  const ofTiers = withHint(
    `The transcripts are from the tier ${[...tiers].join(', ')}, not from ${[...otherTiers].join(', ')}. A translation would be learned as if it were spoken.`,
    'Choose the tier with --field.',
  );
  const warnings = [...reader.warnings(), ...(otherTiers.size > 0 ? [ofTiers] : [])];
  return { clips, skipped, tiers: [...tiers], warnings };
}

/** Whether the paths are mostly about speech: a folder of notes may have a recording, too. */
export function holdsClips(paths: readonly string[]): boolean {
  try {
    const files = filesIn(paths);
    const recordings = files.filter((path) => audioName.test(path)).length;
    if (recordings > 0) return 4 * recordings >= files.length;
    const isListing = (path: string): boolean => tableName.test(path) || cuesName.test(path);
    return (
      paths.every(isListing) &&
      paths.some((path) => hasRecordingsBeside(path)) &&
      findClips(paths).clips.length > 0
    );
  } catch {
    return false;
  }
}

const hasRecordingsBeside = (path: string): boolean =>
  readdirSync(dirname(path)).some((name) => audioName.test(name) || /^(clips|wavs|audio)$/i.test(name));
