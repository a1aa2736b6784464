import { join } from 'node:path';
import { removeLeft } from '@murmuration/trainer';

/** The trainer's own folder in that of its engine. */
export const trainerFolder = (directory: string): string => join(directory, 'trainer');

/** Cleans up after the trainer of an engine whose process has ended. */
export const cleanUpTrainer = (directory: string): void => removeLeft(trainerFolder(directory));
