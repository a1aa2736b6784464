import { peerOf, spareIn } from '@murmuration/run';
import type { Command } from 'commander';
import { printError } from '../print-error.ts';
import { type StoreOptions, withJson, withStore } from './options.ts';

interface IdOptions extends StoreOptions {
  readonly spare?: string;
}

export function addId(program: Command): void {
  withJson(withStore(program.command('id')))
    .description(
      "Print this peer's id, and create its key if there is none. A founder needs the id to invite the " +
        'peer or to name it as a co-founder.',
    )
    .option(
      '--spare <file>',
      'print the id of the spare key in this file instead; creates the file if it is missing (see ' +
        '`murmur init --spare`)',
    )
    .addHelpText(
      'after',
      `
Examples:
  murmur id --store my-peer
  murmur id --spare spare.key`,
    )
    .action(({ store, json, spare }: IdOptions) => {
      const { peer, isExposed = false } = spare === undefined ? { peer: peerOf(store) } : spareIn(spare);
      console.log(json ? JSON.stringify({ peer }) : peer);
      if (spare === undefined) return;
      if (isExposed) printError(exposedInWords(spare));
      if (!json) printError(spareInWords(spare));
    });
}

export const exposedInWords = (file: string): string =>
  `Warning: other users of this machine can read ${file}. Run: chmod 600 ${file}`;

const spareInWords = (file: string): string =>
  `\n${file} is a spare key. It cannot run a peer. If one of two founders is permanently gone, the other recovers the run with it. Keep the only copy offline, with someone whom both founders trust. Create the run with its id: murmur init --founder PEER-ID --spare KEY-ID`;
