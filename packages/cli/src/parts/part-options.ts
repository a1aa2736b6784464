import { parseRunLink, type RunLink } from '@murmuration/run';
import { type Command, Option } from 'commander';
import { type StoreOptions, withJson, withStore } from '../commands/options.ts';
import { printError } from '../print-error.ts';
import { rendezvousInWords } from '../words/rendezvous-in-words.ts';

export interface PartsOptions extends StoreOptions {
  readonly mdns?: boolean;
  readonly rendezvous?: boolean;
}

/** What every command has that connects to a model's keepers. */
export const withPartsOptions = (command: Command): Command =>
  withJson(withStore(command))
    .argument('[link...]', "the model's link; the data directory remembers it")
    .addOption(new Option('--mdns').hideHelp())
    .option('--no-mdns', 'do not look for keepers on the local network')
    .option('--rendezvous', 'find keepers behind NAT through HyperDHT (default if the link says so)')
    .option('--no-rendezvous', 'contact no DHT node outside the model');

/** The shell makes several words of a link that was pasted with blanks or line breaks. */
export const placeOf = (
  words: readonly string[],
  { store, mdns, rendezvous }: PartsOptions,
): {
  readonly directory: string;
  readonly link: RunLink | undefined;
  readonly mdns: boolean | undefined;
  readonly rendezvous: boolean | undefined;
  onRendezvous(nodes: readonly string[]): void;
} => ({
  directory: store,
  link: words.length > 0 ? parseRunLink(words.join(' ')) : undefined,
  mdns,
  rendezvous,
  onRendezvous: (nodes) => printError(rendezvousInWords(nodes)),
});
