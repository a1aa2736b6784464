import { Option } from 'commander';

/** For the commands that use a model. */
export const partOption = (otherwise: string): Option =>
  new Option(
    '--part <name>',
    `of a model with parts: the part to use, or trunk for none (default: ${otherwise})`,
  ).conflicts(['model', 'best', 'release']);
