/** The entry of an engine's process. */
import { serveParent } from './serve-parent.ts';

serveParent(process);
