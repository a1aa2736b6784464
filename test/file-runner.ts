import { inThisThread } from '@murmuration/delta';
import { nodePlatform } from '../packages/engine/src/shards/file-vectors.ts';

/** Runs passes over vectors in memory and in files, as an engine with one thread does. */
export const fileRunner = inThisThread(nodePlatform);
