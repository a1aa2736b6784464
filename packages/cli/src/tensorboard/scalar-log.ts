/**
 * A folder of TensorBoard's event files. Each start of a peer adds a file, so none is continued behind a torn record. The
 * earlier files say where each curve ends: no other state can disagree with them after a crash.
 */
import { appendFileSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { second } from '@murmuration/base';
import { makeFolder } from '@murmuration/files';
import { placeOfScalar, type Scalar, scalarEvent, versionEvent } from './event-messages.ts';
import { readRecords, recordOf } from './records.ts';

export interface ScalarLog {
  /** The first step that a curve can still get. */
  nextStep(tag: string): number;
  /** Leaves out each point that is not behind the end of its curve. Throws what the file system does. */
  add(scalars: readonly Scalar[]): void;
}

const namePattern = /^events\.out\.tfevents\.(\d+)\.murmur$/;

export function openScalarLog(folder: string): ScalarLog {
  makeFolder(folder);
  const nextSteps = new Map<string, number>();
  const nextStep = (tag: string): number => nextSteps.get(tag) ?? 0;
  const advance = ({ tag, step }: Pick<Scalar, 'tag' | 'step'>): boolean => {
    if (step < nextStep(tag)) return false;
    nextSteps.set(tag, step + 1);
    return true;
  };
  // TensorBoard follows the file whose name is the last, even after the clock was set back.
  let seconds = Math.floor(Date.now() / second);
  for (const name of readdirSync(folder)) {
    const [, started] = namePattern.exec(name) ?? [];
    if (started === undefined) continue;
    seconds = Math.max(seconds, Number(started) + 1);
    for (const event of readRecords(readFileSync(join(folder, name)))) {
      const place = placeOfScalar(event);
      if (place) advance(place);
    }
  }
  const path = join(folder, `events.out.tfevents.${seconds}.murmur`);
  writeFileSync(path, recordOf(versionEvent(Date.now())), { flag: 'wx' });
  return {
    nextStep,
    add(scalars) {
      const records = scalars.filter(advance).map((scalar) => recordOf(scalarEvent(scalar)));
      if (records.length > 0) appendFileSync(path, Buffer.concat(records));
    },
  };
}
