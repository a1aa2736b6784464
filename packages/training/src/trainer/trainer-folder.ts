import { join } from 'node:path';

/** The trainer's own folder in that of its engine. */
export const trainerFolder = (directory: string): string => join(directory, 'trainer');
