import { parseRunLink, type RunLink } from '@murmuration/run';
import { type Command, Option } from 'commander';
import { withJson, withStore } from '../commands/options.ts';

export interface PartsOptions {
  readonly store: string;
  readonly json: boolean;
  readonly mdns?: boolean;
}

/** What every command has that connects to a model's keepers. */
export const withPartsOptions = (command: Command): Command =>
  withJson(withStore(command))
    .argument('[link...]', "the model's link; the data directory remembers it")
    .addOption(new Option('--mdns').hideHelp())
    .option('--no-mdns', 'do not look for keepers on the local network');

/** The shell makes several words of a link that was pasted with blanks or line breaks. */
export const placeOf = (
  words: readonly string[],
  { store, mdns }: PartsOptions,
): {
  readonly directory: string;
  readonly link: RunLink | undefined;
  readonly mdns: boolean | undefined;
} => ({
  directory: store,
  link: words.length > 0 ? parseRunLink(words.join(' ')) : undefined,
  mdns,
});
