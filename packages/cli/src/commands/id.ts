import { peerOf, spareIn } from '@murmuration/run';
import type { Command } from 'commander';
import { withJson, withStore } from './options.ts';

interface IdOptions {
  readonly store: string;
  readonly json: boolean;
  readonly spare?: string;
}

export function addId(program: Command): void {
  withJson(withStore(program.command('id')))
    .summary("print this peer's id")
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
      if (isExposed) console.error(exposedInWords(spare));
      if (!json) console.error(spareInWords(spare));
    });
}

export const exposedInWords = (file: string): string =>
  `warning: others on this machine can read ${file}. Run: chmod 600 ${file}`;

const spareInWords = (file: string): string => `
${file} is a spare key. It runs no peer. When one of two founders is gone for good, the other one
goes on with it. Keep the file with somebody whom both founders trust, on a stick in a drawer, and
no copy of it. Found the run with its id: murmur init --founder PEER-ID --spare KEY-ID`;
