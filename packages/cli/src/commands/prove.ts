import { unitOf } from '@murmuration/base';
import type { ProvenReceipts } from '@murmuration/protocol';
import {
  checkProofFile,
  checkReceiptFile,
  proveReceipts,
  proveShare,
  writeProofFile,
} from '@murmuration/run';
import { readStore } from '@murmuration/store';
import { counted, formatBytes } from '@murmuration/system/command';
import type { Command } from 'commander';
import { printError } from '../print-error.ts';
import { createAuditView } from '../terminal/audit-progress.ts';
import { type StoreOptions, withJson, withStore } from './options.ts';

interface ProveOptions extends StoreOptions {
  readonly peer?: string;
  readonly out?: string;
}

export function addProve(program: Command): void {
  withJson(withStore(program.command('prove')))
    .description(
      "Write a proof of one peer's share of the certified tokens, or of a volunteer's merged work, which a third party can verify offline.",
    )
    .option('--peer <id>', 'peer whose share to prove (default: this peer)')
    .option('--out <file>', 'proof file to write (default: share-<end of the peer id>.proof)')
    .addHelpText(
      'after',
      `
Examples:
  murmur prove --store my-run --peer 12D3KooW… --out share.proof
  murmur verify --proof share.proof

The file contains the run's settings, the chain of certificates from the
founders to the current voters, and the token counts of the last certified
state. Verifying it needs neither the ledger nor the network. A volunteer's file
contains the receipts of its hosts, and evidence that they were members.`,
    )
    .action(prove);
}

/** Returns whether the peer is a volunteer. */
async function writeReceipts(file: string, { store, json }: ProveOptions): Promise<boolean> {
  const made = await proveReceipts(store);
  if (!made) return false;
  const { proof, unproven } = made;
  writeProofFile(file, proof);
  const { run, peer, tokens, receipts } = checkReceiptFile(file) as ProvenReceipts;
  for (const host of unproven)
    printError(
      `Warning: left out the receipt of ${host}: this peer's ledger does not show that it was a member.`,
    );
  console.log(
    json
      ? JSON.stringify({ file, bytes: proof.length, peer, tokens, receipts, unproven })
      : `wrote ${file} (${formatBytes(proof.length)}): ${tokens} ${unitOf(run)} merged, according to ${counted(receipts.length, 'host')}`,
  );
  return true;
}

async function prove(options: ProveOptions): Promise<void> {
  const self = readStore(options.store, ({ identity }) => identity.peer);
  const { store, json, peer = self, out } = options;
  const file = out ?? `share-${peer.slice(-8)}.proof`;
  if (peer === self && (await writeReceipts(file, options))) return;
  const view = createAuditView(json);
  const proof = await proveShare({ directory: store, peer, onProgress: view.show }).finally(view.close);
  writeProofFile(file, proof);
  const { run, tokens, tokensOfAll, height } = await checkProofFile(file);
  console.log(
    json
      ? JSON.stringify({ file, bytes: proof.length, peer, tokens, tokensOfAll, height })
      : `wrote ${file} (${formatBytes(proof.length)}): ${tokens} of ${tokensOfAll} certified ${unitOf(run)} up to block ${height}`,
  );
}
