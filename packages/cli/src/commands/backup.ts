import { type Backup, backUp, restore } from '@murmuration/run';
import { formatBytes, untilInterrupted } from '@murmuration/system/command';
import type { Command } from 'commander';
import { whileSaying } from '../terminal/timed-line.ts';
import { advise } from '../words/advice.ts';
import { peerInWords, restoredInWords } from '../words/backup-in-words.ts';
import { type StoreOptions, withJson, withStore } from './options.ts';

interface BackupCommandOptions extends StoreOptions {
  readonly keyOnly: boolean;
  readonly replace: boolean;
}

export function addBackup(program: Command): void {
  withJson(withStore(program.command('backup')))
    .argument('<file>', 'backup file to write')
    .description("Back up a peer's data directory to one file, for `murmur restore`.")
    .option('--key-only', "back up only the peer's key and the run link (a few kB)", false)
    .option('--replace', 'replace an earlier backup of this peer once the new one is complete', false)
    .addHelpText(
      'after',
      `
Examples:
  murmur backup peer.murmur --store my-run
  murmur backup key.murmur --store my-run --key-only

Works while the peer is running. The backup contains the key, ledger, votes,
latest parameters and settings, but no training data. Anyone with the file can
impersonate this peer, so only its owner can read it. Keep it that way.

A --key-only backup restores the peer's id, membership and share of the work,
and the rest is fetched from other peers. A peer that trains alone needs a full
backup.`,
    )
    .action(runBackup);
}

async function runBackup(file: string, options: BackupCommandOptions): Promise<void> {
  const { store: directory, keyOnly, replace: replaces } = options;
  await untilInterrupted(async (signal) => {
    const made = await whileSaying(`writing ${file}`, () =>
      backUp({ directory, file, keyOnly, replaces, signal }).catch(
        advise('store-exists', replaces ? '' : ' Pass --replace to overwrite an earlier backup.'),
      ),
    );
    console.log(options.json ? JSON.stringify({ file, ...made }) : madeInWords(file, made));
  });
}

const madeInWords = (file: string, made: Backup): string =>
  `wrote ${file} (${formatBytes(made.bytes)}): ${peerInWords(made)}
Anyone with this file can impersonate this peer. Keep it private.${
    made.isOnlyMember && made.kind === 'key'
      ? `
This peer is the run's only member, so the key alone cannot restore the model.
Also make a full backup, without --key-only.`
      : ''
  }`;

export function addRestore(program: Command): void {
  withJson(withStore(program.command('restore')))
    .argument('<file>', 'backup file written by `murmur backup`')
    .description('Restore a peer from a backup. --store must name a new or empty directory.')
    .addHelpText(
      'after',
      `
Example:
  murmur restore peer.murmur --store my-run

The restored peer is a copy: never run it alongside the original. A truncated or
modified backup is rejected, and nothing is left behind.`,
    )
    .action(async (file: string, { store: directory, json }: StoreOptions) => {
      await untilInterrupted(async (signal) => {
        const facts = await whileSaying(`reading ${file}`, () => restore({ file, directory, signal }));
        console.log(json ? JSON.stringify({ directory, ...facts }) : restoredInWords(directory, facts));
      });
    });
}
