/**
 * A folder of TensorBoard's event files. Each start of a peer adds a file, so none is continued behind a torn record. The
 * earlier files say where each curve ends: no other state can disagree with them after a crash.
 */
import { appendFileSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { MiB, second } from '@murmuration/base';
import { isHeld, makeFolder } from '@murmuration/system';
import { placeOfScalar, type Scalar, scalarEvent, versionEvent } from './event-messages.ts';
import { readRecords, recordOf } from './records.ts';

export interface ScalarLog {
  /** The first step that a curve can still get. */
  nextStep(tag: string): number;
  /** Leaves out each point that is not behind the end of its curve. Throws what the file system does. */
  add(scalars: readonly Scalar[]): void;
}

const namePattern = /^events\.out\.tfevents\.(\d+)\.murmur$/;

/** A full file is followed by a new one, and a start reads only the latest files: some 10,000 rounds. */
const fileBytes = 4 * MiB;

export function openScalarLog(folder: string, fileBytesMax: number = fileBytes): ScalarLog {
  makeFolder(folder);
  const pathOf = (seconds: number): string => join(folder, `events.out.tfevents.${seconds}.murmur`);
  const nextSteps = new Map<string, number>();
  /** For a curve that the latest files lack: it may have ended in an unread one. */
  let firstStep = 0;
  const nextStep = (tag: string): number => nextSteps.get(tag) ?? firstStep;
  const advance = ({ tag, step }: Pick<Scalar, 'tag' | 'step'>): boolean => {
    if (step < nextStep(tag)) return false;
    nextSteps.set(tag, step + 1);
    return true;
  };
  const starts = readdirSync(folder)
    .flatMap((name) => namePattern.exec(name)?.[1] ?? [])
    .map(Number)
    .sort((a, b) => b - a);
  let readBytes = 0;
  for (const started of starts) {
    if (readBytes >= fileBytesMax) {
      firstStep = Math.max(0, ...nextSteps.values());
      break;
    }
    const file = readFileSync(pathOf(started));
    readBytes += file.length;
    for (const event of readRecords(file)) {
      const place = placeOfScalar(event);
      if (place) advance(place);
    }
  }
  let seconds = starts[0] ?? 0;
  let writtenBytes = 0;
  function beginFile(): void {
    // TensorBoard follows the file whose name is the last, even after the clock was set back.
    seconds = Math.max(seconds + 1, Math.floor(Date.now() / second));
    writtenBytes = 0;
    writeFileSync(pathOf(seconds), recordOf(versionEvent(Date.now())), { flag: 'wx' });
  }
  beginFile();
  return {
    nextStep,
    add(scalars) {
      const records = Buffer.concat(scalars.filter(advance).map((scalar) => recordOf(scalarEvent(scalar))));
      try {
        if (records.length > 0) appendFileSync(pathOf(seconds), records);
      } catch (error) {
        if (!isHeld(error)) throw error;
        beginFile();
        appendFileSync(pathOf(seconds), records);
      }
      writtenBytes += records.length;
      if (writtenBytes >= fileBytesMax) beginFile();
    },
  };
}
