/** R154: Which peers hand their vote over when they stop, and take that of others. */
import type { RunConfig } from '@murmuration/base';

/** A round of a study needs every site, and a pool's members are its hosts. */
export const hasHandOvers = ({ trusted, sites, pools }: RunConfig): boolean =>
  Boolean(trusted?.alwaysOn) && !sites && !pools;
